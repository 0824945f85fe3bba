import { type DeclaredFault, faultWords } from '@quorate/protocol-api/system-model/declared-faults'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import type { Experiment } from '@quorate/simulator/experiments'
import { hasLostWithSender } from '@quorate/simulator/experiments/verdict/lost-with-sender'

/** The kinds of fault that runs were seen to make. A fault that was only scheduled, or hit nothing, does not count. */
export class SeenFaults {
  readonly #seen = new Set<DeclaredFault>()

  get kinds(): DeclaredFault[] {
    return (Object.keys(faultWords) as DeclaredFault[]).filter((kind) => this.#seen.has(kind))
  }

  /** Call it before the run's first event. */
  watch({ plan, world: simulator }: Experiment): void {
    if (hasDelayBound(plan.protocol) || this.#seen.has('delay')) return
    simulator.deliveryListeners.push((to, from) => {
      if (from !== to) this.#seen.add('delay')
    })
  }

  /** Call it when the run has stopped. The run must have collected evidence. */
  add(experiment: Experiment): void {
    const { plan, world: simulator, faults } = experiment
    const { hosts, observers, nowMicros } = simulator
    const { injected } = faults
    const hits = injected.flatMap(({ action, nodes }) => (nodes.length > 0 ? [action] : []))
    const happened: { readonly [kind in DeclaredFault]?: boolean } = {
      crash: observers.hasCrashed,
      restart: observers.hasRestarted,
      lostWrite: hosts.some(({ disk }) => disk.hasLostWrite),
      lostWithSender: hasLostWithSender(experiment),
      loss: injected.some(({ action, lostMessages }) => action.kind === 'reset' && lostMessages),
      byzantine: [...plan.byzantine.values()].some(
        ({ sinceMicros = 0 }) => sinceMicros <= nowMicros,
      ),
      drift:
        hosts.some(({ driftPpm }) => driftPpm !== 0) ||
        hits.some((action) => action.kind === 'drift' && action.ppm !== 0),
      jump: hits.some((action) => action.kind === 'clock' && action.jumpMicros !== 0),
    }
    for (const [kind, isSeen] of Object.entries(happened))
      if (isSeen) this.#seen.add(kind as DeclaredFault)
    for (const kind of simulator.transmission.seen?.until(nowMicros) ?? []) this.#seen.add(kind)
  }
}
