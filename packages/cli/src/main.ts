import { withoutRedisPassword } from '@quorate/jobs/input/redis-address'
import { plainReason } from '@quorate/primitives/error-text'
import { oneLine } from '@quorate/primitives/usage-error'
import { setProtocolHint } from '@quorate/protocols/define-protocol/name-hint'
import { version } from '@quorate/user-code/version'
import { isCodeStopped } from '@quorate/user-code/watchdog/code-stopped'
import { Command, CommanderError } from 'commander'
import { addCommands, commands } from './commands.ts'
import { exitCodes } from './exit-codes.ts'
import { withTypedFlag } from './input/typed-flag.ts'
import { mistakenCommand, quotingHint, typingHint } from './input/typing-hints.ts'
import { guardStandardStreams } from './output/standard-streams.ts'
import { stripControlSequences } from './output/terminal-output.ts'
import {
  ignoresSignals,
  isChildProcess,
  parentFd,
  useParentsStandardError,
} from './process/child-process.ts'
import { Interrupted } from './process/interrupted.ts'
import { needsChildProcess, runInChildProcess } from './process/parent-process.ts'
import { protocolHint } from './protocol-arguments/protocol-hint.ts'

const program = new Command('quorate')
  .description(`Learn, simulate, model-check and deploy distributed consensus protocols.

Start here:
  quorate lab         learn how consensus works, and try to break a bank
  quorate up bitcoin  then start a currency that anybody can join`)
  .version(version)
  .exitOverride()
  // explain() prints the error, in one line.
  .configureOutput({ outputError: () => {} })
  .addHelpText(
    'after',
    `
Results go to stdout and progress to stderr. Set NO_COLOR to turn colour off.
Exit codes: 0 held, 1 violated, 2 usage error or bad input, 3 inconclusive,
70 internal error, 130 interrupted.

Examples:
  quorate compare raft pbft hotstuff nakamoto --network wan
  quorate run raft --nodes 5 --network wan --chaos --seed 7
  quorate run nakamoto --nodes 300 --network bitcoin --until 1000
  quorate check raft
  quorate sweep raft --chaos --runs 100
  quorate linearizable history.edn --html picture.html
  quorate list raft`,
  )

if (isChildProcess) useParentsStandardError()
setProtocolHint(protocolHint)
stripControlSequences(process.stdout)
stripControlSequences(process.stderr)
guardStandardStreams((error) =>
  process.exit(wrongUse(`cannot write the result: ${plainReason(error)}`)),
)

/**
 * Errors whose message tells the user what to correct. They are matched by name, so that their classes
 * need not be loaded.
 */
const userErrors = [
  'UsageError',
  'ScenarioError',
  'UnsoundProtocol',
  'UnsoundReduction',
  'NodeOptionsError',
  'NodeStartError',
  'NodeKeysError',
  'DirectoryInUseError',
  'BadRequestError',
  'CompactedError',
]

/** True once an uncaught exception is being reported. Further ones are then ignored. */
let isExiting = false

const words = process.argv.slice(2)
const called = words.find((word) => !word.startsWith('-') && word !== 'help')

const { loadsProtocols, usersCode } = commands[called ?? ''] ?? {}

if (usersCode === 'child-process' && !isChildProcess && needsChildProcess(words))
  await runInChildProcess()
else await runCommand()

async function runCommand(): Promise<void> {
  // A protocol that uses its own promises or timers can throw outside of any step.
  if (loadsProtocols) process.on('uncaughtException', exitWith)
  if (usersCode) program.hook('preAction', (_, command) => startWatchdog(command))
  try {
    await addCommands(program, (name) => name === called)
    // Without arguments, print the help.
    if (process.argv.length <= 2) program.outputHelp()
    else await program.parseAsync()
  } catch (error) {
    // Stopped code may have left timers, threads or servers behind.
    if (isCodeStopped(error)) return exitWith(error)
    process.exitCode = await explain(error)
  }
  if (ignoresSignals()) process.stdout.write('', () => process.exit())
}

async function startWatchdog(command: Command): Promise<void> {
  const { watchProcess } = await import('@quorate/user-code/watchdog/watchdog')
  const { takeCallLimit } = await import('./process/call-limit-flag.ts')
  watchProcess(takeCallLimit(command), exitWith, isChildProcess ? parentFd : undefined)
}

function exitWith(error: unknown): void {
  if (isExiting) return
  isExiting = true
  void explain(error).then((code) => process.exit(code))
}

/** Prints in one line what went wrong, and returns the exit code. */
async function explain(error: unknown): Promise<number> {
  const command = program.commands.find((one) => [one.name(), one.alias()].includes(called ?? ''))
  if (error instanceof CommanderError) {
    if (error.exitCode === 0) return exitCodes.held
    // oxlint-disable-next-line error-text/no-matching -- only shortens Commander's message
    const what = error.message
      .replace(/^error: /, '')
      .replace(/\.$/, '')
      .replaceAll('\n', ' ')
    const mistaken = mistakenCommand(words)
    if (mistaken !== undefined) return wrongUse(mistaken)
    if (!command) return wrongUse(`${what}; see quorate --help`)
    const hint = typingHint(command, words) || quotingHint(command, words, error)
    // oxlint-disable-next-line error-text/no-matching -- our hint replaces Commander's
    const said = hint === '' ? what : what.replace(/ \(Did you mean .*/, '') + hint
    return wrongUse(`${said}; see quorate ${command.name()} --help`)
  }
  if (
    error instanceof Interrupted ||
    (isCodeStopped(error) && error.stop.kind === 'interruption')
  ) {
    process.stderr.write(`quorate: ${oneLine(error.message)}\n`)
    return exitCodes.interrupted
  }
  if (error instanceof Error && userErrors.includes(error.name))
    return wrongUse(command ? withTypedFlag(error.message, command) : error.message)
  const { protocolErrorText } = await import('@quorate/protocol-api')
  const inProtocol = protocolErrorText(error)
  if (inProtocol !== undefined) return wrongUse(inProtocol)
  const detail = error instanceof Error ? (error.stack ?? error.message) : String(error)
  process.stderr.write(`quorate: internal error, please report it: ${detail}\n`)
  return exitCodes.internalError
}

function wrongUse(message: string): number {
  // A message may quote a misplaced or misspelt argument, or only the value in a word such as `--engine=URL`.
  const urls = words.flatMap((word) => /(?:redis|valkey)s?:\/\/.*/is.exec(word) ?? [])
  const shown = urls.reduce((text, url) => text.split(url).join(withoutRedisPassword(url)), message)
  process.stderr.write(`quorate: ${oneLine(shown)}\n`)
  return exitCodes.wrongUse
}
