import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defaultWallStartMicros } from '../../../harness/system-test-plan.ts'
import type { LockstepNode, LockstepProgram, StepOutput } from '../../../index.ts'
import { PostgresMessages, postgresMessage } from '../../../messages/postgres-messages.ts'
import type { SocketCall } from '../../../messages/sockets.ts'
import { loadSystem } from '../../../system-files/system-file.ts'
import { neverAborted } from '../../testing/scripted-node.ts'
import { postgresAdapter } from '../postgres-adapter.ts'

/** Prepares the installed PostgreSQL with this schema. One preparation serves all tests of a file. */
export async function preparedWith(schema: string) {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-scripted-'))
  const file = join(directory, 'system.mjs')
  writeFileSync(join(directory, 'schema.sql'), schema)
  writeFileSync(
    file,
    `export default {
      roles: { db: { service: 'postgres', schema: './schema.sql' }, worker: { start() {} } },
      lock: { leaseMs: 1 },
    }`,
  )
  const settings = { directory, stepTimeoutMs: 120_000, signal: neverAborted }
  const adapter = await postgresAdapter(await loadSystem(file), settings, undefined)
  return {
    program: adapter.program,
    close() {
      adapter.close()
      rmSync(directory, { recursive: true })
    },
  }
}

/** PostgreSQL in virtual time, with a test in place of the harness and the clients. Sessions are numbered from 1. */
export class ScriptedServer {
  /** The output of the latest step. */
  output: StepOutput = { stdout: '', stderr: '', wakeMicros: undefined }
  /** The sessions in the order in which the server has written to them. */
  readonly answered: number[] = []
  readonly calls: SocketCall[] = []
  readonly #node: LockstepNode
  readonly #sessions = new Map<number, { messages: PostgresMessages; replies: string[] }>()
  #nowMicros = 0

  private constructor(node: LockstepNode) {
    this.#node = node
  }

  /** @param keepsData whether this is a restart, and not the start of a run */
  static async start(program: LockstepProgram, seed = 1, keepsData = false) {
    if (!keepsData) program.filesOf?.('n0').replace(new Map())
    const server = new ScriptedServer(program.start(seed, { name: 'n0', reportsFiles: false }))
    await server.deliver(undefined)
    return server
  }

  [Symbol.dispose](): void {
    this.#node.kill()
  }

  async deliver(message: object | undefined): Promise<void> {
    this.output = await this.#node.step({
      monotonicMicros: this.#nowMicros,
      wallMicros: defaultWallStartMicros + this.#nowMicros,
      line: message && JSON.stringify(message),
    })
    for (const line of this.output.stdout.split('\n').slice(0, -1)) {
      const call = JSON.parse(line) as SocketCall
      if (call.type === 'write') this.#receive(-call.socket, atob(call.data))
      else this.calls.push(call)
    }
  }

  async connect(session: number, parameters = 'user\0app\0database\0shop'): Promise<string[]> {
    this.#sessions.set(session, { messages: new PostgresMessages('server'), replies: [] })
    const peerPort = 40_000 + session
    await this.deliver({ type: 'accept', socket: -session, port: 5432, host: 'n1', peerPort })
    return await this.write(session, postgresMessage('', `\0\x03\0\0${parameters}\0\0`))
  }

  /** @returns the session's replies that have arrived by the end of the step */
  async write(session: number, bytes: string): Promise<string[]> {
    await this.deliver({ type: 'data', socket: -session, writes: [btoa(bytes)] })
    return this.take(session)
  }

  /** Sends each text as a query of its own, all in one write. The session connects if it is new. */
  async query(session: number, ...texts: string[]): Promise<string[]> {
    if (!this.#sessions.has(session)) await this.connect(session)
    return await this.write(session, texts.map((sql) => postgresMessage('Q', `${sql}\0`)).join(''))
  }

  /** The first value of each row, the code of each error, and each notification. */
  take(session: number): string[] {
    return this.#sessions.get(session)?.replies.splice(0) ?? []
  }

  /** All timers that expire meanwhile do so in one step. */
  async pause(ms: number): Promise<void> {
    this.#nowMicros += 1000 * ms
    await this.deliver(undefined)
  }

  async advance(ms: number): Promise<void> {
    const endMicros = this.#nowMicros + 1000 * ms
    while (this.#nowMicros < endMicros) {
      this.#nowMicros = Math.min(this.output.wakeMicros ?? Infinity, endMicros)
      await this.deliver(undefined)
    }
  }

  #receive(session: number, bytes: string): void {
    const { messages, replies } = this.#sessions.get(session) ?? {}
    if (messages) this.answered.push(session)
    for (const { type, body } of messages?.read(bytes) ?? []) {
      if (type === 'D') replies?.push(body.slice(6))
      if (type === 'E') replies?.push(`error ${/\0C(\w+)/.exec(body)?.[1]}`)
      if (type === 'A') replies?.push(`notification ${body.slice(4).split('\0')[1]}`)
    }
  }
}
