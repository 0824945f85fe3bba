import type { CoverageFact } from '../../function-coverage/coverage-facts.ts'
import type { LockstepProgram } from '../../index.ts'
import type { WorkDelays } from '../../messages/lockstep.ts'
import type { HostContext } from '../../system/index.ts'
import type { ScriptLaunch } from '../launch/launch.ts'

/** A program that is ready to start nodes in virtual time. */
export interface Adapter {
  readonly program: LockstepProgram
  /** What the user should know about how it was compiled. */
  readonly warnings?: readonly string[]
  /** Sentences for the report that name the installed programs on which a seed's trace depends. */
  readonly notes?: readonly string[]
  /**
   * For a system: makes the hosts that start from now on record which of the user's functions run.
   * @returns the function that ends this when the run is over
   */
  beginCoverage?(seed: number): () => Promise<CoverageFact[]>
  /** For a system: which of the user's functions have run before the first run. */
  readonly setUpCoverage?: readonly CoverageFact[]
  /** For a system: the directory with the templates of its databases, which the other threads of a search copy. */
  readonly templates?: string
  /** Ends all its nodes, processes and threads. */
  close(): void
}

/** Why a program must run in real time, and what the user can do about it, in one sentence. */
export interface Unsupported {
  readonly unsupported: string
}

export interface AdapterSettings {
  /** It has each node's working directory, under the node's name. */
  readonly directory: string
  /** The project's files that a node's working directory has, by name. */
  linksOf?(node: string): ReadonlyMap<string, string>
  /** How long one step may compute or block. */
  readonly stepTimeoutMs: number
  /** Ends a long step early. */
  readonly signal: AbortSignal
}

/** What the process of a system's host needs to know. */
export interface HostSettings {
  readonly context: HostContext
  /** The names of all hosts. */
  readonly hosts: readonly string[]
  /** The absolute path of the system's file. */
  readonly file: string
  /** The project's files that its working directory has, by name. */
  readonly links: { readonly [name: string]: string }
  readonly hasScript: boolean
  readonly hasStart: boolean
  readonly isClient: boolean
  /** Whether the process is restarted when it exits. */
  readonly isSupervised: boolean
  /** The leases that the system declares. */
  readonly leasesMs: { readonly lock?: number | undefined; readonly election?: number | undefined }
  /** The port on which its script must listen before the host is ready. By default, any port will do. */
  readonly readyPort?: number | undefined
}

/** How the process of a system's host starts, if Node.js runs it. */
export interface HostLaunch {
  readonly launch: ScriptLaunch
  readonly settings: HostSettings
}

/** What an adapter needs to start a node. */
export interface NodeSettings {
  readonly seed: number
  readonly directory: string
  readonly reportsFiles: boolean
  /** For JavaScript: which asynchronous work takes virtual time. */
  readonly workDelays?: WorkDelays | undefined
  /** For JavaScript: the program's `UV_THREADPOOL_SIZE`. */
  readonly threadPoolSize?: string | undefined
  /** For JavaScript: whether the node first tries the hooks by which it reports files. */
  readonly checksFileHooks?: boolean
  /** For JavaScript: the folders from which the user may start the program outside a test. */
  readonly projectFolders?: readonly string[]
  /** For JavaScript: whether the node records which of the user's functions run. */
  readonly recordsCoverage?: boolean
  /** For JavaScript: present if the node is a host of a system. */
  readonly host?: HostSettings | undefined
}
