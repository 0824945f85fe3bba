/** The setup errors that end a process. */
import type { NodeUnderTest } from '@quorate/core/user-systems/harness/node-under-test'
import type { TestRun } from '@quorate/core/user-systems/index'
import { HostNames } from '@quorate/core/user-systems/results/host-names'
import { lastLines } from '@quorate/core/user-systems/results/log-excerpt'
import { adviceFor } from '../../user-files/load-error.ts'
import {
  hasBegun,
  hasHeardNobody,
  hasWorked,
  isLoadError,
  missingOutside,
  type Setup,
  type SetupError,
  whenText,
} from './evidence.ts'
import { type LastError, lastErrorOf } from './last-error.ts'
import { isAbout, type MissingResource, missingAdvice } from './missing-resources.ts'

/** Errors about a missing setting, in the words of the common libraries. */
const configurationErrors = [
  /Configuration (key|property) /,
  /environment variable/i,
  /\b[A-Z][A-Z\d]*(_[A-Z\d]+)+ (is not set|is required|is missing|must be set)/,
  /\bMissing [A-Z][A-Z\d]*(_[A-Z\d]+)+/,
]

/** A program that gives up may close its servers before it exits. */
const maxShutdownMicros = 1_000_000

export function exitError(
  run: TestRun,
  failure: NonNullable<TestRun['failure']>,
  setup: Setup,
): SetupError | undefined {
  const node = run.nodes.get(failure.node)
  const what = failure.text.slice(failure.node.length + 1)
  if (!node || !/^(exited|could not start|could not be started)/.test(what)) return undefined
  const error = lastErrorOf(node.log)
  const cannotLoad = isLoadError(error, setup)
  const missing = missingOutside(run, setup).filter((one) => one.node === node.name)
  const confirmation =
    cannotLoad && hasEndedProcess(run, node, error)
      ? 'none'
      : confirmationOf(run, node, error, missing)
  if (confirmation === undefined) return undefined
  const summary = cannotLoad
    ? `could not load its program${causeText(error)}`
    : what.replace(/^exited.*/, (exit) => `${exit} ${whenText[confirmation]}${causeText(error)}`)
  const advice =
    adviceFor(error.text) ?? missingAdvice(run, missing, [error]) ?? startAdvice(run, what)
  const name = new HostNames(run).of(node.name)
  return { message: `${name} ${summary.replace(/\.$/, '')}. ${advice}`, confirmation }
}

/**
 * Many programs miss an optional file or a service for telemetry. So an exit is a violation, unless its error names what
 * is missing, or the node has not yet worked with any other.
 */
function confirmationOf(
  run: TestRun,
  node: NodeUnderTest,
  error: LastError,
  missing: readonly MissingResource[],
): SetupError['confirmation'] | undefined {
  const lacksService = missing.some(({ kind }) => kind === 'service')
  const isAlone = node.peerMessages === 0 || (lacksService && hasHeardNobody(node))
  if (!hasBegun(run) && (node.starts === 1 || !run.timeline.hasBegun) && isAlone) return 'start'
  if (!run.connections) return undefined
  // A library that checks the settings prints a table of them, and exits.
  const lastOutput = error.isUncaught ? error.text : lastLines(node.log).join('\n')
  const isNamed =
    missing.some((one) => isAbout(error, one)) ||
    (!hasWorked(run) && configurationErrors.some((one) => one.test(lastOutput)))
  if (isNamed && (error.isUncaught || hasJustLogged(run, node))) return 'requests'
  // A run without requests will show whether the node is alone.
  const mayBeAlone =
    lacksService &&
    run.clients.history.length > 0 &&
    !/^(Type|Range|Reference|Assertion)Error/.test(error.text)
  return isAlone || mayBeAlone ? 'idle' : undefined
}

function hasJustLogged({ timeline }: TestRun, { loggedMicros }: NodeUnderTest): boolean {
  return timeline.nowMicros - loggedMicros <= Math.min(maxShutdownMicros, timeline.testMicros)
}

/** A program may only log an error, such as that of an optional package, and fail later for another reason. */
function hasEndedProcess(run: TestRun, node: NodeUnderTest, error: LastError): boolean {
  const { text, isUncaught } = error
  const logs = [...run.nodes.values()].map(({ log }) => log).join('')
  // If the error has occurred before, a node has survived it.
  const isFirst = logs.split(text).length === 2
  // Only Node.js marks an uncaught error.
  const isOfNode = /Cannot find (package|module)|\[ERR_|^(Compile|Syntax|Reference)Error/.test(text)
  if (!isOfNode || error.location?.includes('.py:')) return isFirst
  return isUncaught || (isFirst && hasBegun(run) && node.starts === 1 && hasJustLogged(run, node))
}

function causeText({ text, location }: LastError): string {
  if (text === '') return ', and printed nothing'
  const hasLocation = location === undefined || /, at \S+:\d+$|imported from/.test(text)
  return `: ${text.replace(/^CompileError: /, '')}${hasLocation ? '' : `, at ${location}`}`
}

function startAdvice({ connections }: TestRun, what: string): string {
  if (what === 'exited with code 0') {
    return connections
      ? 'A server has to keep running: check that the script starts it'
      : 'A node has to keep reading its standard input'
  }
  const check = 'Check that it starts by itself in an empty working directory'
  const remedy = connections ? ", or give it what it needs with the role's env and files" : ''
  return `${check}${remedy}. --log-stderr shows all that it prints`
}
