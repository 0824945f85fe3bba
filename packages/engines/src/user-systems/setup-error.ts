/** Tells a program that cannot be loaded or started from one that fails its test. Only the second gets a verdict. */
import type { NodeUnderTest } from '@quorate/core/user-systems/harness/node-under-test'
import type { TestRun } from '@quorate/core/user-systems/index'
import { exceptionsIn, type LoggedException } from '@quorate/core/user-systems/results/exceptions'
import { HostNames } from '@quorate/core/user-systems/results/host-names'
import { adviceFor } from '../user-files/load-error.ts'
import { type LastError, lastErrorOf } from './last-error.ts'
import { type MissingResource, missingResourcesOf } from './missing-resources.ts'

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
const absenceCodes = /\b(ECONNREFUSED|ENOTFOUND|ENETUNREACH|ENOENT)\b/
const programmingErrors = /^(Type|Range|Reference|Assertion)Error/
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
  const { failure } = run
  if (!failure) return unservedError(run, setup)
  const node = run.nodes.get(failure.node)
  const what = failure.text.slice(failure.node.length + 1)
  if (!node || !/^(exited|could not start|could not be started)/.test(what)) return undefined
  const error = lastErrorOf(node.log)
  const cannotLoad = isLoadError(error, setup)
  // A peer that is not listening yet is part of the system, and a node has to tolerate its absence.
  const missing = missingResourcesOf(run).filter(
    (one) => one.node === node.name && !isHostPort(one, setup),
  )
  const confirmation =
    cannotLoad && hasEndedProcess(run, node, error)
      ? 'none'
      : confirmationOf(run, node, error, missing)
  if (confirmation === undefined) return undefined
  const when = whenText[confirmation]
  const summary = cannotLoad
    ? `could not load its program${causeText(error)}`
    : what.replace(/^exited.*/, (exit) => `${exit} ${when}${causeText(error)}`)
  const advice =
    adviceFor(error.text) ?? missingAdvice(run, missing, error) ?? startAdvice(run, what)
  const name = new HostNames(run).of(node.name)
  return { message: `${name} ${summary.replace(/\.$/, '')}. ${advice}`, confirmation }
}

const whenText = {
  none: '',
  start: 'while it was starting',
  idle: 'even without any request or fault',
  requests: 'even without any fault',
}

/** The time of a test counts from when all its nodes are ready. */
export function hasBegun(run: TestRun): boolean {
  return run.timeline.testMicros > 0
}

function confirmationOf(
  run: TestRun,
  node: NodeUnderTest,
  error: LastError,
  missing: readonly MissingResource[],
): SetupError['confirmation'] | undefined {
  const lacksService = missing.some(({ kind }) => kind === 'service')
  const isAlone = node.peerMessages === 0
  if (!hasBegun(run) && node.starts === 1 && (isAlone || lacksService)) return 'start'
  if (!run.connections) return undefined
  const isRecent = error.isUncaught || hasJustLogged(run, node)
  if (isRecent && missing.some((one) => isAbout(error, one))) return 'requests'
  const hasServed = run.clients.history.some(({ type }) => type === 'ok')
  if (!hasServed && missing.some(({ kind }) => kind === 'file')) return 'requests'
  const isIdle =
    isAlone || hasOnlyConnected(run, node) || (lacksService && !programmingErrors.test(error.text))
  return isIdle ? 'idle' : undefined
}

/** Whether a host has spoken only to ready roles, and no host has got as far as a lock or an election. */
function hasOnlyConnected({ workload, holders }: TestRun, { senders }: NodeUnderTest): boolean {
  const { locks = 0, elections = 0 } = holders?.counts ?? {}
  const services = workload.system?.services ?? []
  return locks + elections === 0 && [...senders].every((one) => services.includes(one))
}

/**
 * A system is not set up for its test if it serves no request at all. If only one type of request always fails, that
 * is a violation, unless the system lacks something that it needs.
 */
function unservedError(run: TestRun, setup: Setup): SetupError | undefined {
  const completions = run.clients.history.filter(({ type }) => type !== 'invoke')
  const served = new Set(completions.filter(({ type }) => type === 'ok').map(({ f }) => f))
  const first = completions.find(({ f }) => !served.has(f))
  if (!run.connections || !first) return undefined
  const names = new HostNames(run)
  const logged = [...run.nodes.values()].flatMap(({ name, log }) =>
    exceptionsIn(names.of(name), log),
  )
  const loadError = logged.find((one) => isLoadError(one, setup))
  const missing = missingResourcesOf(run)
  // A server that waits for a service does not listen, so its own port is missing only as a consequence.
  const outside = missing.filter((one) => !isHostPort(one, setup))
  const cause = loadError
    ? [loggedText(loadError), adviceFor(loadError.text)].filter(Boolean).join('. ')
    : missingAdvice(run, outside.length > 0 || served.size > 0 ? outside : missing, ...logged)
  if (cause === undefined && served.size > 0) return undefined
  const advice = cause ?? [...logged.slice(0, 1).map(loggedText), unservedAdvice].join('. ')
  const what = served.size > 0 ? `no ${first.f}` : 'no request'
  const summary = `${what} succeeds, ${whenText.requests}: the first ${first.f} ended with ${first.error}`
  return { message: `${summary.replace(/\.$/, '')}. ${advice}`, confirmation: 'requests' }
}

const unservedAdvice =
  'Check the client and how the servers start. --log-stderr shows all that they print'

function loggedText({ node, text }: LoggedException): string {
  return `${node} logged ${text.replace(/\.$/, '')}`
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

function isHostPort({ name }: MissingResource, { ports }: Setup): boolean {
  return ports.includes(Number(name))
}

function isAbout({ text }: Pick<LastError, 'text'>, { name }: MissingResource): boolean {
  return absenceCodes.test(text) && text.includes(name)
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

/** Names what an error is about, or else the first few things that were missing. */
function missingAdvice(
  run: TestRun,
  missing: readonly MissingResource[],
  ...errors: Pick<LastError, 'text'>[]
): string | undefined {
  const named = missing.find((one) => errors.some((error) => isAbout(error, one)))
  const distinct = missing.filter((one, i) => missing.findIndex((o) => o.name === one.name) === i)
  const shown = named ? [named] : distinct.slice(0, 3)
  if (shown.length === 0) return undefined
  const names = new HostNames(run)
  // The advice in a warning is about the names of hosts, such as n0, which must stay.
  const sentences = shown.map(({ node, warning }) => names.of(node) + warning.slice(node.length))
  const remedy =
    "Only the system's own hosts take part in a test: correct the address, or add a role for that service"
  if (shown.some(({ kind }) => kind === 'service')) sentences.push(remedy)
  return sentences.join('. ')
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
