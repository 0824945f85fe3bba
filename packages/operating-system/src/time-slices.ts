import { setImmediate as nextTurn } from 'node:timers/promises'

export const sliceMs = 4

/** Runs an incremental computation in short time slices, between which the node handles its messages. */
export async function inSlices<T>(work: Generator<void, T>, signal?: AbortSignal): Promise<T> {
  for (;;) {
    await nextTurn(undefined, { signal })
    const endMs = performance.now() + sliceMs
    do {
      const step = work.next()
      if (step.done) return step.value
    } while (performance.now() < endMs)
  }
}
