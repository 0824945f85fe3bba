import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { version } from '@quorate/user-code/version'
import { runUntil, startNode, untilInterrupted } from '../bitcoin/start-node.ts'
import { exitCodes } from '../exit-codes.ts'
import { debugLog, logChain } from './debug-log.ts'
import { checkNodeFlags } from './flags.ts'
import { nodeOptionsOf } from './node-options.ts'
import { NotifyCommands } from './notify-commands.ts'
import type { Settings } from './settings.ts'

/** Runs the node until it is stopped. Nothing goes to stderr, where test harnesses allow only errors. */
export async function runBitcoind(settings: Settings): Promise<number> {
  checkNodeFlags(settings)
  const options = nodeOptionsOf(settings)
  const feeRate = settings.satoshis('fallbackfee')
  if (settings.flag('daemon', false) || settings.flag('daemonwait', false))
    return await startDaemon()
  const folder = join(settings.directory, 'regtest')
  const logPath = fileOf(settings, 'debuglogfile', folder, 'debug.log')
  const log = debugLog(logPath, settings.flag('printtoconsole', true))
  const interruption = untilInterrupted()
  const commands = new NotifyCommands(settings, log)
  const wallet = { ...options.wallet, transactionChanged: commands.transactionChanged }
  const regtest = await startNode({ ...options, wallet, log, logPath: logPath ?? '' })
  logChain(regtest.node, log)
  commands.followChain(regtest.node)
  if (feeRate) regtest.node.feeRate = feeRate
  if (!settings.flag('networkactive', true)) await regtest.rpc('setnetworkactive', false)
  const pidFile = fileOf(settings, 'pid', folder, 'bitcoind.pid')
  if (pidFile !== undefined) writeFileSync(pidFile, `${process.pid}\n`)
  log(`Quorate ${version} on regtest at height ${regtest.height}: JSON-RPC on ${regtest.url}`)
  const wallets = settings.list('wallet')
  const loaded = options.features?.wallets ? await regtest.rpc<string[]>('listwallets') : []
  for (const name of wallets.filter((one) => !loaded.includes(one)))
    log(`Warning: skipping -wallet ${JSON.stringify(name)}, which does not exist or is disabled`)
  // Harnesses wait for these words.
  log('init message: Done loading')
  process.send?.('ready')
  await runUntil(regtest, interruption)
  await commands.drain()
  log('Shutdown: done')
  if (pidFile !== undefined) rmSync(pidFile, { force: true })
  return exitCodes.held
}

/** The path that a flag names; undefined if the flag is negated. */
function fileOf(
  settings: Settings,
  flag: string,
  folder: string,
  otherwise: string,
): string | undefined {
  const name = settings.text(flag)
  return name === undefined && !settings.flag(flag, true)
    ? undefined
    : resolve(folder, name || otherwise)
}

/** Starts this command again in the background, and waits until it serves or fails. */
async function startDaemon(): Promise<number> {
  const words = [...process.execArgv, ...process.argv.slice(1), '-daemon=0', '-daemonwait=0']
  const child = spawn(process.execPath, words, {
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  })
  child.stderr?.pipe(process.stderr)
  const [outcome] = await Promise.race([once(child, 'message'), once(child, 'close')])
  if (outcome !== 'ready') return typeof outcome === 'number' ? outcome : exitCodes.internalError
  child.stderr?.destroy()
  child.disconnect()
  child.unref()
  process.stdout.write('Quorate starting\n')
  return exitCodes.held
}
