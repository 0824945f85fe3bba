import type { Micros } from './identity.ts'

// Slots divide time into equal parts. Slot 0 begins at genesis, when the nodes' clocks read 0.
// `ClockAssumption.maxOffsetMicros` says how far the clocks may disagree.

interface Clock {
  now(): Micros
}

/**
 * Returns the number of the current slot, according to this node's clock. Slots are consecutive intervals of
 * `slotMicros` each. If the clock shows a time before genesis, the result is 0.
 */
export function slotAt(host: Clock, slotMicros: Micros): number {
  return Math.floor(Math.max(0, host.now()) / slotMicros)
}

/**
 * Returns the time until a slot begins, for use as the delay of a timer. Slots are consecutive intervals of
 * `slotMicros` each. The result is 0 if the slot has already begun.
 */
export function microsUntilSlot(host: Clock, slot: number, slotMicros: Micros): Micros {
  return Math.max(0, slot * slotMicros - host.now())
}
