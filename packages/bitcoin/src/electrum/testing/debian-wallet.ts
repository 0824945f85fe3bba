import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

/** The suffix for a suite's name if Electrum is not installed; empty if it is. */
export const withoutElectrum = (process.env.PATH ?? '')
  .split(delimiter)
  .some((folder) => existsSync(join(folder, 'electrum')))
  ? ''
  : ' (needs electrum: apt-get install electrum)'

const login = { user: 'user', password: 'password' }

/** Runs Electrum as a process, with a fresh wallet that connects to only one server. */
export class DebianWallet {
  readonly #folder: string
  readonly #port: number
  readonly #process: ChildProcess

  static async start(serverPort: number): Promise<DebianWallet> {
    const folder = mkdtempSync(join(tmpdir(), 'quorate-electrum-'))
    const port = await freePort()
    const settings = {
      config_version: 3,
      rpcuser: login.user,
      rpcpassword: login.password,
      rpcsock: 'tcp',
      rpcport: port,
    }
    mkdirSync(join(folder, 'regtest'))
    writeFileSync(join(folder, 'regtest/config'), JSON.stringify(settings))
    const network = ['--regtest', '--dir', folder]
    const server = ['--oneserver', '--server', `127.0.0.1:${serverPort}:t`]
    const daemon = spawn('electrum', [...network, 'daemon', ...server], { stdio: 'ignore' })
    const wallet = new DebianWallet(folder, port, daemon)
    await wallet.#answers()
    await wallet.ask('create', {})
    await wallet.ask('load_wallet', {})
    return wallet
  }

  private constructor(folder: string, port: number, process: ChildProcess) {
    this.#folder = folder
    this.#port = port
    this.#process = process
  }

  async ask<Answer>(method: string, params: object): Promise<Answer> {
    const response = await fetch(`http://127.0.0.1:${this.#port}`, {
      method: 'POST',
      headers: { Authorization: `Basic ${btoa(`${login.user}:${login.password}`)}` },
      body: JSON.stringify({ id: 1, method, params }),
    })
    const { result, error } = (await response.json()) as {
      readonly result: Answer
      readonly error?: { readonly message: string }
    }
    if (error !== undefined) throw new Error(`${method}: ${error.message}`)
    return result
  }

  async stop(): Promise<void> {
    const ended = once(this.#process, 'exit')
    this.#process.kill()
    await ended
    rmSync(this.#folder, { recursive: true, force: true })
  }

  async #answers(): Promise<void> {
    while (this.#process.exitCode === null) {
      try {
        await this.ask('getinfo', {})
        return
      } catch {
        await sleep(100)
      }
    }
    throw new Error('electrum ended at once')
  }
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = server.address()
  server.close()
  await once(server, 'close')
  return typeof address === 'object' && address !== null ? address.port : 0
}
