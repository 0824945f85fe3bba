import type { DesignAxes } from '@quorate/protocol-api'

/** A protocol of the catalogue or a real system, as `map.json` lists it. */
export interface MapEntry {
  readonly title: string
  readonly axes: DesignAxes
  /** A protocol's summary, or how a system differs from its nearest protocol. */
  readonly text: string
  /** The protocol's name, or that of the system's nearest protocol. */
  readonly protocol: string
  /** Only a real system has one. */
  readonly source?: string
}
