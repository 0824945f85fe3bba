import { exp } from '@quorate/primitives/exact-math'
import type { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'
import { roundedExp } from './rounded-exp.ts'

/**
 * The distribution of a link's one-way latency.
 * - `constant`: always the same.
 * - `uniform`: between `lowMicros` and `highMicros`.
 * - `logNormal`: given by its median; `sigma` is the standard deviation of the logarithm.
 * - `measured`: given by its mean. A share `jitter` of it is exponentially distributed, and the rest is
 *   fixed.
 * - `pareto`: at least `scaleMicros`, with a heavy tail of `shape` (above 1), plus a fixed `addedMicros`.
 */
export type LatencyModel =
  | { readonly kind: 'constant'; readonly micros: Micros }
  | { readonly kind: 'uniform'; readonly lowMicros: Micros; readonly highMicros: Micros }
  | { readonly kind: 'logNormal'; readonly medianMicros: Micros; readonly sigma: number }
  | { readonly kind: 'measured'; readonly meanMicros: Micros; readonly jitter: number }
  | {
      readonly kind: 'pareto'
      readonly scaleMicros: Micros
      readonly shape: number
      readonly addedMicros: Micros
    }

const constant = 0
const uniform = 1
const logNormal = 2
const exponential = 3
const pareto = 4

// A model as a row of numbers. A latency has a fixed part, and a random part with a scale and a shape.
type Row = readonly [kind: number, floor: number, scale: number, shape: number]
const rowLength = 4

/** The latency models of every pair of regions, in rows, so that a draw costs no indirection. */
export class LatencyTable {
  declare private readonly regions: number
  declare private readonly rows: Float64Array

  /** @param models from each region (row) to each (column) */
  constructor(models: readonly (readonly LatencyModel[])[]) {
    const pairs = models.flat()
    this.regions = models.length
    this.rows = new Float64Array(pairs.length * rowLength)
    for (const [pair, model] of pairs.entries()) this.rows.set(rowOf(model), pair * rowLength)
  }

  /** Draws the latency of one message between two regions, rounded to microseconds. */
  draw(from: number, to: number, random: Random): Micros {
    const rows = this.rows
    const row = (from * this.regions + to) * rowLength
    const kind = rows[row] as number
    const floor = rows[row + 1] as number
    const scale = rows[row + 2] as number
    const shape = rows[row + 3] as number
    if (kind === pareto) return roundedExp(floor, scale, random.exponential(1) / shape)
    // Not `Math.round`: it branches on the fraction, which no processor can predict.
    return Math.floor(floor + drawnPart(kind, scale, shape, random) + 0.5)
  }
}

function drawnPart(kind: number, scale: number, shape: number, random: Random): number {
  if (kind === exponential) return random.exponential(scale)
  if (kind === uniform) return scale * random.next()
  return kind === logNormal ? random.logNormal(scale, shape) : 0
}

function rowOf(model: LatencyModel): Row {
  switch (model.kind) {
    case 'constant':
      return [constant, model.micros, 0, 0]
    case 'uniform':
      return [uniform, model.lowMicros, model.highMicros - model.lowMicros, 0]
    case 'logNormal':
      return [logNormal, 0, model.medianMicros, model.sigma]
    case 'measured':
      return [
        exponential,
        model.meanMicros * (1 - model.jitter),
        model.meanMicros * model.jitter,
        0,
      ]
    case 'pareto':
      return [pareto, model.addedMicros, model.scaleMicros, model.shape]
  }
}

/** The mean latency in microseconds, not rounded. */
export function meanLatency(model: LatencyModel): number {
  switch (model.kind) {
    case 'constant':
      return model.micros
    case 'uniform':
      return (model.lowMicros + model.highMicros) / 2
    case 'logNormal':
      return model.medianMicros * exp((model.sigma * model.sigma) / 2)
    case 'measured':
      return model.meanMicros
    case 'pareto':
      return model.addedMicros + (model.scaleMicros * model.shape) / (model.shape - 1)
  }
}

/**
 * The latency within one zone (IBM Cloud 2024, see data/network), for tables that have no value within a
 * region.
 */
const sameZoneMs = 0.045

/**
 * Models for a table of average one-way latencies in milliseconds, from each region (row) to each
 * (column); 0 stands for two machines of one zone.
 */
export function measuredLatencies(
  oneWayMs: readonly (readonly number[])[],
  jitter: number,
): LatencyModel[][] {
  return oneWayMs.map((row) =>
    row.map((milliseconds) => ({
      kind: 'measured',
      meanMicros: (milliseconds === 0 ? sameZoneMs : milliseconds) * 1_000,
      jitter,
    })),
  )
}

/** Half of each round trip. */
export function halved(roundTripMs: readonly (readonly number[])[]): number[][] {
  return roundTripMs.map((row) => row.map((milliseconds) => milliseconds / 2))
}
