/** Tells a program that cannot be loaded or started from one that fails its test. Only the second gets a verdict. */
import type { NodeUnderTest } from '@quorate/core/user-systems/harness/node-under-test'
import { type TestRun, testReportOf } from '@quorate/core/user-systems/index'
import { exceptionsIn, type LoggedException } from '@quorate/core/user-systems/results/exceptions'
import { HostNames } from '@quorate/core/user-systems/results/host-names'
import { lastLines } from '@quorate/core/user-systems/results/log-excerpt'
import { adviceFor } from '../user-files/load-error.ts'
import { type LastError, lastErrorOf } from './last-error.ts'
import {
  isAbout,
  type MissingResource,
  missingAdvice,
  missingResourcesOf,
} from './missing-resources.ts'

/** Errors that no fault can cause, whenever they occur. */
const loadErrors = [
  /^CompileError: /,
  /Cannot find (package|module) '/,
  /\[ERR_(PACKAGE_(PATH_NOT_EXPORTED|IMPORT_NOT_DEFINED)|UNKNOWN_(FILE_EXTENSION|BUILTIN_MODULE)|REQUIRE_(ESM|ASYNC_MODULE)|UNSUPPORTED_DIR_IMPORT)\]/,
  /^SyntaxError: (The requested module|Named export|Cannot use import statement)/,
  /^ReferenceError: (require|module|exports|__dirname|__filename) is not defined/,
  /^(ModuleNotFoundError|ImportError|IndentationError): /,
  /: error while loading shared libraries: /,
]
/** Errors about a missing setting, in the words of the common libraries. */
const configurationErrors = [
  /Configuration (key|property) /,
  /environment variable/i,
  /\b[A-Z][A-Z\d]*(_[A-Z\d]+)+ (is not set|is required|is missing|must be set)/,
  /\bMissing [A-Z][A-Z\d]*(_[A-Z\d]+)+/,
]
/** The properties that a request violates merely by never succeeding. */
const progressProperties = /succeeds at least once|is served after the faults/
/** A program that gives up may close its servers before it exits. */
const maxShutdownMicros = 1_000_000

export interface SetupError {
  readonly message: string
  /**
   * The runs in which it must occur again, since a seed, a fault or a request may have caused it.
   *
   * - `none`: it is certain.
   * - `start`: the start of the nodes, with other seeds.
   * - `idle`: runs without faults and without requests.
   * - `requests`: runs without faults.
   */
  readonly confirmation: 'none' | 'start' | 'idle' | 'requests'
}

export interface Setup {
  /** The parent of the nodes' working directories. */
  readonly directory: string
  /** The ports that a system has given to its hosts. */
  readonly ports: readonly number[]
}

export function setupErrorOf(run: TestRun, setup: Setup): SetupError | undefined {
  if (run.failure) return exitError(run, run.failure, setup)
  if (!run.connections) return undefined
  if (run.clients.history.some(({ type }) => type === 'ok')) return failedRequestError(run, setup)
  return unservedError(run, setup) ?? noHolderError(run, setup)
}

/** The time of a test counts from when all its nodes are ready. */
export function hasBegun(run: TestRun): boolean {
  return run.timeline.testMicros > 0
}

const whenText = {
  none: '',
  start: 'while it was starting',
  idle: 'even without any request or fault',
  requests: 'even without any fault',
}

function exitError(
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
  if (!hasBegun(run) && node.starts === 1 && isAlone) return 'start'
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

/** A system is not set up for its test if it serves no request at all. */
function unservedError(run: TestRun, setup: Setup): SetupError | undefined {
  const first = run.clients.history.find(({ type }) => type !== 'invoke')
  if (!first) return undefined
  const logged = exceptionsOf(run, ({ log }) => log)
  const outside = missingOutside(run, setup)
  // A server that waits for a service does not listen, so its own port is missing only as a consequence.
  const missing = outside.length > 0 ? outside : missingResourcesOf(run)
  const summary = `no request succeeds, ${whenText.requests}: the first ${first.f} ended with ${first.error}`
  return { message: withCause(summary, run, logged, missing, setup), confirmation: 'requests' }
}

/**
 * One type of request always fails, or a final request does. An error during such a request must name what is missing,
 * and the other requests must have violated nothing.
 */
function failedRequestError(run: TestRun, setup: Setup): SetupError | undefined {
  const { history } = run.clients
  const served = new Set(history.filter(({ type }) => type === 'ok').map(({ f }) => f))
  // Until a timeout, a server has time to log errors that have nothing to do with the request.
  const failed = history.findLast(
    ({ type, f, isFinal, error }) =>
      type !== 'invoke' && type !== 'ok' && error !== 'timeout' && (isFinal || !served.has(f)),
  )
  const invoked =
    failed &&
    history.findLast(({ process, index }) => process === failed.process && index < failed.index)
  if (!failed || !invoked) return undefined
  const isDuring = ({ micros }: { micros: number }) =>
    invoked.timeMicros <= micros && micros <= failed.timeMicros
  const logged = exceptionsOf(run, ({ loggedErrors }) =>
    loggedErrors
      .filter(isDuring)
      .map(({ text }) => text)
      .join(''),
  )
  const errors = [{ text: failed.error ?? '' }, ...logged]
  const named = missingOutside(run, setup).filter((one) =>
    errors.some((error) => isAbout(error, one)),
  )
  const isNamed = named.length > 0 || logged.some((one) => isLoadError(one, setup))
  if (!isNamed || violatesMoreThanProgress(run)) return undefined
  const what = served.has(failed.f) ? `the final ${failed.f} fails` : `no ${failed.f} succeeds`
  const summary = `${what}, ${whenText.requests}: it ended with ${failed.error}`
  return { message: withCause(summary, run, logged, named, setup), confirmation: 'requests' }
}

function exceptionsOf(run: TestRun, logOf: (node: NodeUnderTest) => string): LoggedException[] {
  const names = new HostNames(run)
  return [...run.nodes.values()].flatMap((node) => exceptionsIn(names.of(node.name), logOf(node)))
}

function withCause(
  summary: string,
  run: TestRun,
  logged: readonly LoggedException[],
  missing: readonly MissingResource[],
  setup: Setup,
): string {
  const loadError = logged.find((one) => isLoadError(one, setup))
  const shown = loadError ?? logged[0]
  const advice = loadError ? adviceFor(loadError.text) : missingAdvice(run, missing, logged)
  const sentences = [
    summary,
    ...(shown ? [`${shown.node} logged ${shown.text}`] : []),
    advice ?? 'Check the client and how the servers start. --log-stderr shows all that they print',
  ]
  return sentences.map((sentence) => sentence.replace(/\.$/, '')).join('. ')
}

/** Nobody has acquired a lock or has been elected, since the hosts have reached nothing but a wrong address. */
function noHolderError(run: TestRun, setup: Setup): SetupError | undefined {
  const services = run.workload.system?.services ?? []
  const hosts = [...run.nodes.values()].filter(({ name }) => !services.includes(name))
  if (!run.holders || hasWorked(run) || !hosts.every(hasHeardNobody)) return undefined
  const missing = missingOutside(run, setup).filter(({ kind }) => kind === 'service')
  const advice = missingAdvice(run, missing, [])
  const what = run.holders.leases.lock ? 'acquires a lock' : 'is elected'
  const message = `no host ${what}, ${whenText.requests}. ${advice}`
  return advice === undefined ? undefined : { message, confirmation: 'requests' }
}

/** A peer that is not listening yet is part of the system, and a node has to tolerate its absence. */
function missingOutside(run: TestRun, { ports }: Setup): MissingResource[] {
  return missingResourcesOf(run).filter(({ name }) => !ports.includes(Number(name)))
}

/** The refusal of a port on which nobody listens comes from the caller's own host. */
function hasHeardNobody({ name, senders }: NodeUnderTest): boolean {
  return [...senders].every((sender) => sender === name)
}

function hasWorked({ clients, holders }: TestRun): boolean {
  const { locks = 0, elections = 0 } = holders?.counts ?? {}
  return locks + elections > 0 || clients.history.some(({ type }) => type === 'ok')
}

function violatesMoreThanProgress(run: TestRun): boolean {
  const { properties } = testReportOf(run)
  return properties.some(
    ({ name, verdict }) => verdict === 'violated' && !progressProperties.test(name),
  )
}

/** A file in a node's own directory may be missing because of a fault. */
function isLoadError(
  { text, isOfSource, requiredFrom }: Pick<LastError, 'text'> & Partial<LastError>,
  { directory }: Setup,
): boolean {
  const isData =
    text.includes(`'${directory}`) ||
    (text.includes("module '.") && requiredFrom?.startsWith(directory))
  return (isOfSource || loadErrors.some((one) => one.test(text))) && !isData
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
