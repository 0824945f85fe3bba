/** What a run shows about its setup, whether or not a process has exited. */
import type { NodeUnderTest } from '@quorate/core/user-systems/harness/node-under-test'
import type { TestRun } from '@quorate/core/user-systems/index'
import type { LastError } from './last-error.ts'
import { type MissingResource, missingResourcesOf } from './missing-resources.ts'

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

export const whenText = {
  none: '',
  start: 'while it was starting',
  idle: 'even without any request or fault',
  requests: 'even without any fault',
}

/** The time of a test counts from when all its nodes are ready. */
export function hasBegun(run: TestRun): boolean {
  return run.timeline.testMicros > 0
}

export function hasWorked({ clients, holders }: TestRun): boolean {
  const { locks = 0, elections = 0 } = holders?.counts ?? {}
  return locks + elections > 0 || clients.history.some(({ type }) => type === 'ok')
}

/** The refusal of a port on which nobody listens comes from the caller's own host. */
export function hasHeardNobody({ name, senders }: NodeUnderTest): boolean {
  return [...senders].every((sender) => sender === name)
}

/** A peer that is not listening yet is part of the system, and a node has to tolerate its absence. */
export function missingOutside(run: TestRun, { ports }: Setup): MissingResource[] {
  return missingResourcesOf(run).filter(({ name }) => !ports.includes(Number(name)))
}

/** A file in a node's own directory may be missing because of a fault. */
export function isLoadError(
  { text, isOfSource, requiredFrom }: Pick<LastError, 'text'> & Partial<LastError>,
  { directory }: Setup,
): boolean {
  const isData =
    text.includes(`'${directory}`) ||
    (text.includes("module '.") && requiredFrom?.startsWith(directory))
  return (isOfSource || loadErrors.some((one) => one.test(text))) && !isData
}
