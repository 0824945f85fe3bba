import { Timers } from '@quorate/cluster/host/timers'
import { monotonicMicros } from '@quorate/operating-system/monotonic-clock'

/** A vote takes several turns of the event loop. The sweep's election timeouts are long enough for turns of this length. */
const expectedTurnMs = 5
/** Several elections must still fit into the minute that a client waits. */
const maxStretch = 30
const probeIntervalMs = 20

/**
 * Lengthens the protocols' timers while the event loop is slow. All nodes of the sweep share one event loop, so on a
 * busy machine each vote would take longer than an election timeout, and no leader would last.
 */
export function stretchTimersUnderLoad(): void {
  let meanDelayMs = 0
  let lastProbeMs = performance.now()
  setInterval(() => {
    const nowMs = performance.now()
    const delayMs = nowMs - lastProbeMs - probeIntervalMs
    meanDelayMs = 0.9 * meanDelayMs + 0.1 * delayMs
    lastProbeMs = nowMs
  }, probeIntervalMs).unref()

  const { set } = Timers.prototype
  Timers.prototype.set = function (name, deadline) {
    const stretch = Math.min(Math.max(meanDelayMs / expectedTurnMs, 1), maxStretch)
    const now = monotonicMicros()
    set.call(this, name, now + (deadline - now) * stretch)
  }
}
