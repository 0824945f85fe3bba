import type { ParameterDeclarations } from './parameters.ts'

/** The load that a protocol is tuned for: closed-loop clients that each have one request in flight. */
export interface OfferedLoad {
  readonly clients: number
  /** How many of their requests the batches in the pipeline should hold together. The others wait. */
  readonly pipelined: number
  /** An upper estimate of the requests per second. */
  readonly perSecond: number
  readonly requestBytes: number
  readonly nodes: number
  /** The network's longest round trip. */
  readonly roundTripMs: number
  /** How long a message may wait, if the requests of all clients are queued before it. */
  readonly queueingMs: number
}

/** Those of the needed values that exceed their parameter's default. */
export function aboveDefaults<P extends ParameterDeclarations>(
  declarations: P,
  needed: { readonly [Name in keyof P]?: number },
): { readonly [name: string]: number } {
  const entries = Object.entries(needed as { readonly [name: string]: number })
  return Object.fromEntries(
    entries.filter(([name, value]) => value > (declarations[name]?.initial ?? 0)),
  )
}
