import { execFile, spawn } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { cpSync, mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type Client, connect } from '@quorate/cluster'
import type { Build } from './builds.ts'
import type { Setup } from './steps.ts'
import {
  type Calls,
  type Flags,
  parametersOf,
  requestTimeoutMs,
  type Started,
  type Subject,
} from './subject.ts'
import { keyPrefix } from './writes.ts'

/** Nodes of `quorate node`. */
export class Store implements Subject {
  readonly #setup: Setup
  readonly #tools: Build
  readonly #publicKeys: string

  /** @param tools the build that runs `backup`, `restore` and `recover` */
  constructor(setup: Setup, tools: Build, folder: string) {
    this.#setup = setup
    this.#tools = tools
    this.#publicKeys = join(folder, 'public-keys')
  }

  start(build: Build, flags: Flags, directory: string): Started {
    const { protocol, hasKeys } = this.#setup
    const { clientPort } = flags.host
    const words = [
      `--protocol=${protocol}`,
      `--data=${directory}`,
      `--client-port=${clientPort}`,
      ...addressFlags(flags),
      ...(hasKeys ? [`--keys=${this.#publicKeys}`] : []),
      ...Object.entries(parametersOf(this.#setup)).map(
        ([name, value]) => `--param=${name}=${value}`,
      ),
      '--end-with-input',
    ]
    const child = spawn(process.execPath, [build.command, 'node', ...words])
    const endpoint = `127.0.0.1:${clientPort}`
    const client = connect({ endpoints: [endpoint], timeoutMs: requestTimeoutMs })
    child.once('exit', () => void client.close())
    const backup = (file: string) => this.#run('backup', file, `--endpoints=${endpoint}`)
    const metrics = async () => (await fetch(`http://${endpoint}/metrics`)).text()
    const calls = { ...callsOf(client), backup, metrics }
    return { child, calls, settings: addressFlags(flags).join(' ') }
  }

  async restore(file: string, directories: readonly string[]): Promise<void> {
    const restore = (id: number, bump: string) =>
      this.#run(
        'restore',
        file,
        `--protocol=${this.#setup.protocol}`,
        `--nodes=${directories.length}`,
        `--id=${id}`,
        `--data=${directories[id]}`,
        `--bump-revision=${bump}`,
      )
    // For one of several members, the command refuses `auto`, and prints the number to use.
    const refusal = await restore(0, 'auto').catch(({ stderr }: { stderr: string }) => stderr)
    const bump = /--bump-revision (\d+)/.exec(refusal)?.[1]
    if (bump === undefined) throw new Error(`restore printed no --bump-revision: ${refusal}`)
    for (const id of directories.keys()) await restore(id, bump)
  }

  async recover(survivors: readonly string[], directories: readonly string[]): Promise<void> {
    if (directories.length === 1) {
      await this.#run('recover', ...survivors, `--data=${directories[0]}`)
      return
    }
    const folder = `${directories[0]}-all`
    await this.#run('recover', ...survivors, `--data=${folder}`, `--nodes=${directories.length}`)
    for (const [id, directory] of directories.entries())
      renameSync(join(folder, `node-${id}`), directory)
  }

  async lastRevision(directory: string, scratch: string): Promise<number> {
    const report = await this.#run('recover', directory, `--data=${scratch}`)
    const revision = /^Recovered .* up to revision ([\d,]+)/m.exec(report)?.[1]
    if (revision === undefined) throw new Error(`recover printed no revision: ${report}`)
    return Number(revision.replaceAll(',', ''))
  }

  installKeys(directories: readonly string[]): void {
    if (!this.#setup.hasKeys) return
    const lines = directories.map((directory) => {
      const { privateKey, publicKey } = generateKeyPairSync('ed25519')
      mkdirSync(directory, { recursive: true })
      const pem = privateKey.export({ type: 'pkcs8', format: 'pem' })
      writeFileSync(join(directory, 'key.pem'), pem, { mode: 0o600 })
      return `${publicKey.export({ format: 'jwk' }).x}\n`
    })
    writeFileSync(this.#publicKeys, lines.join(''))
  }

  copyKey(from: string, to: string): void {
    if (this.#setup.hasKeys) cpSync(join(from, 'key.pem'), join(to, 'key.pem'))
  }

  async #run(...words: string[]): Promise<string> {
    return (await promisify(execFile)(process.execPath, [this.#tools.command, ...words])).stdout
  }
}

function addressFlags({ host, list, join: through, replaces }: Flags): string[] {
  return [
    ...(list
      ? [`--id=${list.indexOf(host.address)}`, `--nodes=${list.join()}`]
      : [`--listen=${host.address}`]),
    ...(through ? [`--join=${through.join()}`] : []),
    ...(replaces === undefined ? [] : [`--replace=${replaces}`]),
  ]
}

function callsOf(client: Client): Omit<Calls, 'backup' | 'metrics'> {
  return {
    write: (key, value) => client.put(key, value),
    read: async () => (await client.list(keyPrefix)).entries.map(({ key, value }) => [key, value]),
    async id() {
      const [status] = await client.status()
      if (status === undefined || status.error !== undefined) throw new Error(status?.error)
      return status.id
    },
    members: async () =>
      (await client.members()).map(({ id, name, peerUrls, isLearner }) => ({
        id,
        name,
        address: peerUrls.join().replace('http://', ''),
        isLearner,
      })),
    remove: (id) => client.removeMember(id),
    move: (id, address) => client.moveMember(id, `http://${address}`),
  }
}
