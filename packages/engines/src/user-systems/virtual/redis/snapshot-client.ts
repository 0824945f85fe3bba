import type { SocketCall, SocketEvent } from '@quorate/core/user-systems/protocol/sockets'
import {
  directiveIn,
  persistenceOf,
  type SavePoint,
  turnsSnapshotsOff,
} from '../../systems/redis-persistence.ts'
import type { RedisHost } from '../../systems/system-file.ts'
import { localhost } from '../javascript/sockets/addresses.ts'

/** The harness gives the sockets of a server negative numbers. */
const socket = 1
const peerPort = 1
const ownUser = 'quorate'
const unreachableSavePoint = '2000000000 2000000000'
const pollMicros = 1_000_000

/** The user that lets the harness in, if the server asks for a password. */
export function ownUserOf({ config }: RedisHost): string | undefined {
  const isProtected = ['requirepass', 'user'].some((name) => directiveIn(config, name))
  return isProtected ? `${ownUser} on nopass +@all` : undefined
}

/**
 * The harness's own client of one Redis process. Redis may not fork, so its automatic snapshots are off, and this client
 * sends SAVE in their place. Its connection exists only between the link and the server.
 */
export class SnapshotClient {
  /** The events for the server's next step. */
  readonly events: SocketEvent[] = []
  readonly #host: RedisHost
  #savePoints: readonly SavePoint[]
  #isOn: boolean
  #isConnected = false
  #hasSavePoint = false
  /** On the server's monotonic clock. */
  #nowMicros = 0
  #savedMicros: number | undefined
  #askedMicros = 0

  constructor(host: RedisHost) {
    const { mode, savePoints } = persistenceOf(host.config)
    this.#host = host
    this.#isOn = mode === 'snapshots'
    this.#savePoints = this.#isOn ? savePoints : []
  }

  save(): void {
    if (!this.#isOn) return
    this.keepSnapshotCurrent()
    this.#send('SAVE')
  }

  /** With any save point, FLUSHALL replaces the snapshot at once, so that the old data does not come back. */
  keepSnapshotCurrent(): void {
    if (this.#isOn && !this.#hasSavePoint) this.#send(`CONFIG SET save "${unreachableSavePoint}"`)
    this.#hasSavePoint = true
  }

  /** Redis does the same on SIGTERM. With an append-only file, it syncs that file in any case. */
  shutDown(): void {
    const modifiers = directiveIn(this.#host.config, 'shutdown-on-sigterm') ?? ''
    const saves = /\bsave\b/i.test(modifiers) || (this.#isOn && !/\bnosave\b/i.test(modifiers))
    this.#send(`SHUTDOWN ${saves ? 'SAVE' : 'NOSAVE'}`)
  }

  /** Follows a command of another client, which the server is about to get. */
  noteCommand([name = '', ...rest]: readonly string[]): void {
    const command = name.toUpperCase()
    if (command === 'SAVE') this.keepSnapshotCurrent()
    if (command !== 'CONFIG' || rest[0]?.toUpperCase() !== 'SET') return
    const at = rest.findIndex((word, i) => i % 2 === 1 && word.toLowerCase() === 'save')
    if (at < 0 || !turnsSnapshotsOff(rest[at + 1] ?? 'no value')) return
    this.#isOn = false
    this.#savePoints = []
  }

  /** Once the time of a save point has passed, asks each second whether there have been enough changes. */
  beginStep(nowMicros: number): void {
    this.#nowMicros = nowMicros
    this.#savedMicros ??= nowMicros
    if (this.#dueSavePoints().length === 0 || nowMicros - this.#askedMicros < pollMicros) return
    this.#askedMicros = nowMicros
    this.#send('INFO persistence')
  }

  saved(): void {
    this.#savedMicros = this.#nowMicros
  }

  /** Whether a line of the server's output belongs to this client's connection. */
  owns(line: string): boolean {
    return this.#isConnected && /^\{"type":"[\w-]+","socket":1[,}]/.test(line)
  }

  /** @returns the server's error, if it has refused a command */
  receive(line: string): string | undefined {
    const call = JSON.parse(line) as SocketCall
    if (call.type === 'close' || call.type === 'reset') this.#isConnected = false
    if (call.type !== 'write') return undefined
    const reply = atob(call.data)
    this.events.push({ type: 'window', socket, bytes: reply.length })
    const changes = Number(/^rdb_changes_since_last_save:(\d+)/m.exec(reply)?.[1])
    if (this.#dueSavePoints().some((point) => changes >= point.changes)) this.save()
    return /^-(.*)/m.exec(reply)?.[1]
  }

  #dueSavePoints(): SavePoint[] {
    const micros = this.#nowMicros - (this.#savedMicros ?? this.#nowMicros)
    return this.#savePoints.filter(({ seconds }) => micros > seconds * 1_000_000)
  }

  #send(command: string): void {
    const lines = [command]
    if (!this.#isConnected) {
      const { port } = this.#host
      this.events.push({ type: 'accept', socket, port, host: localhost, peerPort })
      if (ownUserOf(this.#host)) lines.unshift(`AUTH ${ownUser} any`)
      this.#isConnected = true
    }
    this.events.push({ type: 'data', socket, writes: [btoa(`${lines.join('\r\n')}\r\n`)] })
  }
}
