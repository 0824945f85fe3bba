/** What a host reports as data, so that no verdict has to be read from its log. */
export type Incident = MissingResource | HostError

/** Something that a host has looked for, although the test has no such thing. */
export interface MissingResource {
  /**
   * - `port`: no host has ever listened on it.
   * - `host`: a name or an address outside the system.
   * - `file`: it is in the user's project, but not in the host's working directory.
   * - `module`: the user's own code could not load it.
   * - `table`: PostgreSQL has not found it.
   * - `TLS`: PostgreSQL has refused it, and the client has given up.
   */
  readonly kind: 'port' | 'host' | 'file' | 'module' | 'table' | 'TLS'
  readonly name: string
  /** Words that follow the host's name. Those for a port depend on the whole run: see `Connections`. */
  readonly words?: string
}

export interface HostError {
  /**
   * - `uncaught`: an uncaught exception, or the error of a role's start.
   * - `mistake`: a function of the client has used a name that does not exist, or could not load its code.
   */
  readonly kind: 'uncaught' | 'mistake'
  /** On one line, for the report. For a mistake, these words follow the host's name. */
  readonly text: string
  /** The user's file and line: `server.ts:12`. */
  readonly location?: string | undefined
  readonly isLoadError: boolean
  /** The names of the resources that the error or one of its causes reports as missing. */
  readonly missing: readonly string[]
}
