import type { NodeState } from '../node-state.ts'
import { wrapFunction } from '../wrapping.ts'

interface Waiter {
  readonly byteOffset: number
  wake(result: 'ok' | 'timed-out'): void
}

/** Makes the timeouts of `Atomics.wait` and `Atomics.waitAsync` virtual. */
export function replaceAtomicWaits(atomics: object, node: NodeState): void {
  // With a timeout of 0, the real functions check the arguments and compare the value, but do not wait.
  wrapFunction(atomics, 'wait', (real, [array, index, value, timeout]) => {
    const timeoutMs = Number(timeout)
    // With a timeout, this is how a program sleeps. Without one, Node.js 20 waits for its loader thread.
    if (!(timeoutMs < Infinity)) return real(array, index, value)
    const result = real(array, index, value, 0)
    if (result === 'timed-out') node.link.sleep(Math.ceil(timeoutMs * 1000))
    return result
  })

  const waitersByBuffer = new WeakMap<ArrayBufferLike, Set<Waiter>>()
  wrapFunction<{ value: string }>(atomics, 'waitAsync', (real, [array, index, value, timeout]) => {
    const timeoutMs = Number(timeout)
    if (!(timeoutMs > 0 && timeoutMs < Infinity)) return real(array, index, value, timeout)
    const result = real(array, index, value, 0)
    if (result.value === 'not-equal') return result
    const { buffer } = array as Int32Array
    const waiters = waitersByBuffer.get(buffer) ?? new Set()
    waitersByBuffer.set(buffer, waiters)
    const { link, timers } = node
    const promise = new Promise((resolve) => {
      const dueMicros = link.monotonicMicros + Math.ceil(timeoutMs * 1000)
      const timer = timers.queue.add(dueMicros, () => waiter.wake('timed-out'))
      const waiter: Waiter = {
        byteOffset: byteOffsetOf(array, index),
        wake(outcome) {
          timer.isCancelled = true
          waiters.delete(waiter)
          resolve(outcome)
        },
      }
      waiters.add(waiter)
    })
    return { async: true, value: promise }
  })
  wrapFunction<number>(atomics, 'notify', (real, [array, index, count = Infinity]) => {
    let woken = real(array, index, count)
    for (const waiter of waitersByBuffer.get((array as Int32Array).buffer) ?? []) {
      if (waiter.byteOffset !== byteOffsetOf(array, index) || !(woken + 1 <= Number(count)))
        continue
      waiter.wake('ok')
      woken += 1
    }
    return woken
  })
}

function byteOffsetOf(array: unknown, index: unknown): number {
  const { byteOffset, BYTES_PER_ELEMENT } = array as Int32Array
  return byteOffset + Number(index) * BYTES_PER_ELEMENT
}
