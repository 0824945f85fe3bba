/** `-blocknotify` and `-walletnotify`: shell commands that run when the tip or a wallet's transaction changes. */

import { spawn } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import type { RegtestNode, WalletSettings } from '@quorate/bitcoin'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Log } from './debug-log.ts'
import type { Settings } from './settings.ts'

/** Mining a thousand blocks must not start a thousand processes at once. */
const maxRunning = 8
const drainTimeoutMs = 10_000
const drainPollMs = 20

interface Invocation {
  readonly command: string
  readonly walletName?: string
}

export class NotifyCommands {
  readonly #onBlock: string | undefined
  readonly #onWallet: string | undefined
  readonly #log: Log
  readonly #waiting = new Set<Invocation>()
  #running = 0

  /** @throws UsageError if this platform cannot run a command */
  constructor(settings: Settings, log: Log) {
    this.#onBlock = settings.text('blocknotify')
    this.#onWallet = settings.text('walletnotify')
    this.#log = log
    if (process.platform === 'win32' && this.#onWallet?.includes('%w'))
      throw new UsageError(
        '%w in -walletnotify is not supported on Windows, whose shell would interpret the name',
      )
  }

  /** As in Bitcoin Core, blocks of the initial block download run no command. */
  followChain(node: RegtestNode): void {
    const command = this.#onBlock
    if (!command) return
    node.watch(({ kind }) => {
      if (kind === 'tip' && !node.isInInitialDownload)
        this.#run({ command: command.replaceAll('%s', node.tip.id) })
    })
  }

  readonly transactionChanged: NonNullable<WalletSettings['transactionChanged']> = (
    walletName,
    id,
    block,
  ) => {
    if (!this.#onWallet) return
    const command = withNameVariable(this.#onWallet)
      .replaceAll('%s', id)
      .replaceAll('%b', block?.id ?? 'unconfirmed')
      .replaceAll('%h', String(block?.height ?? -1))
    this.#run({ command, walletName })
  }

  /** Waits a limited time for the remaining commands to start. */
  async drain(): Promise<void> {
    const deadlineMs = performance.now() + drainTimeoutMs
    while (this.#waiting.size > 0 && performance.now() < deadlineMs) await sleep(drainPollMs)
    if (this.#waiting.size > 0)
      this.#log(`Warning: ${this.#waiting.size} notifications were not run`)
    this.#waiting.clear()
  }

  #run(invocation: Invocation): void {
    this.#waiting.add(invocation)
    setImmediate(() => this.#startWaiting())
  }

  #startWaiting(): void {
    for (const invocation of this.#waiting) {
      if (this.#running === maxRunning) return
      this.#waiting.delete(invocation)
      this.#running += 1
      void failureOf(invocation).then((failure) => {
        if (failure !== undefined)
          this.#log(`Warning: ${JSON.stringify(invocation.command)} failed: ${failure}`)
        this.#running -= 1
        this.#startWaiting()
      })
    }
  }
}

function failureOf({ command, walletName }: Invocation): Promise<string | undefined> {
  return new Promise<string | undefined>((resolve, reject) => {
    const env = { ...process.env, QUORATE_WALLET: walletName }
    spawn(command, { shell: true, env, stdio: 'ignore', windowsHide: true })
      .on('error', reject)
      .on('exit', (code, signal) =>
        resolve(code === 0 ? undefined : (signal ?? `exit code ${code}`)),
      )
      .unref()
  }).catch((error: Error) => error.message)
}

/**
 * Any client may name a wallet, so the name never becomes part of the command. `%w` turns into a variable,
 * whose value the shell does not interpret, quoted to be one word wherever it stands.
 */
function withNameVariable(command: string): string {
  const variable = '"$QUORATE_WALLET"'
  return command.replace(/\\.|'[^']*'|"(?:\\.|[^"\\])*"|%w/gs, (token) => {
    const quote = /^['"]/.exec(token)?.[0] ?? ''
    return token.replaceAll('%w', () => quote + variable + quote)
  })
}
