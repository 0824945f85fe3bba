import {
  isSameSize,
  smallerWorlds,
  withCrash,
  withoutTimeouts,
} from '@quorate/model-checker/setup/world-sizes'
import type { CheckWorld, Protocol } from '@quorate/protocol-api'
import { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { worldFaultsOf } from '@quorate/protocol-api/system-model/world-faults'
import { withAllProposals } from '@quorate/protocols/define-protocol/default-worlds'
import type { CheckedWorld } from './check-subject.ts'
import type { SearchedWorld } from './search-world.ts'
import { isProof, mayHaveCompetition } from './world-outcomes.ts'

/** Tries to explore a world in full. The outcome is undefined if the world cannot be searched. */
type Finish = (world: CheckWorld) => Promise<SearchedWorld | undefined>

/** Derives worlds from the listed ones, to find the largest that a search can finish. */
export class WorldDerivation {
  readonly #protocol: Protocol
  readonly #listed: readonly CheckWorld[]
  readonly #sizes: ClusterSizes

  /** @param onlyNodes the size that the user has asked for */
  constructor(protocol: Protocol, listed: readonly CheckedWorld[], onlyNodes: number | undefined) {
    this.#protocol = protocol
    // The twins of a world suit only its own number of nodes.
    this.#listed = listed.map(withGivenParameters).filter(({ twins }) => !twins)
    this.#sizes = new ClusterSizes(protocol, onlyNodes)
  }

  /** Finds the most general world in which two requests compete. It then adds a crash, a timeout and other faults. */
  async withTwoRequests(finish: Finish): Promise<void> {
    const base = this.#listed.find(
      ({ commands = [], clients = [] }) => commands.length + clients.length > 1,
    )
    if (!base) return
    const isWanted = (one: SearchedWorld) => isProof(one) && mayHaveCompetition(this.#protocol, one)
    const form = await this.#firstForm(base, finish, isWanted)
    if (form) await this.#addFaults(form, base, finish)
  }

  /** Finds a form of the first unfinished world that proves anything, even with a single request or none. */
  async withAnyRequests(finish: Finish): Promise<void> {
    for (const base of this.#listed) {
      if ((await finish(base))?.searched.result.complete) continue
      await this.#firstForm(base, finish, isProof)
      return
    }
  }

  /** The first of the base world's smaller forms that has the wanted outcome, without its timeouts or with them. */
  async #firstForm(
    base: CheckWorld,
    finish: Finish,
    isWanted: (one: SearchedWorld) => boolean,
  ): Promise<CheckWorld | undefined> {
    const forms = smallerWorlds(this.#protocol, this.#sizes, base)
    for (let form = forms.shift(); form; form = forms.shift()) {
      const calm = withoutTimeouts(form)
      const first = await finish(calm ?? form)
      if (first && isWanted(first)) return form
      if (!first?.searched.result.complete) continue
      const second = calm ? await finish(form) : first
      if (second && isWanted(second)) return form
      const isFinished = second?.searched.result.complete
      // The later forms have only some of the runs of a finished form, so they cannot show more.
      if (isFinished && !form.opening) forms.length = 0
      // In many textbooks, no node decides before every node has an input.
      const all = !second?.searched.result.hasDecided && withAllProposals(this.#protocol, form)
      if (all && !isSameSize(all, form)) forms.unshift(all)
    }
    return undefined
  }

  async #addFaults(form: CheckWorld, base: CheckWorld, finish: Finish): Promise<void> {
    const { restarts, stops } = worldFaultsOf(this.#protocol, form.nodes)
    const forms = restarts || stops > 0 ? [withCrash(form), form] : [form]
    for (const one of forms) {
      const calm = withoutTimeouts(one)
      if (calm && !(await finish(calm))?.searched.result.complete) continue
      if ((await finish(one))?.searched.result.complete) break
    }
    // The bounds of the listed worlds suit only their own number of nodes.
    if (form.nodes !== base.nodes) return
    for (const { name, bounds = {} } of this.#withOtherBounds(base))
      await finish({ ...form, name: name.replace(base.name, form.name), bounds })
  }

  /** The listed worlds that differ from the base world only in their bounds. */
  #withOtherBounds(base: CheckWorld): CheckWorld[] {
    return this.#listed.filter(
      (one) =>
        one.name.startsWith(`${base.name}, `) &&
        isSameSize({ ...one, bounds: {} }, { ...base, bounds: {} }),
    )
  }
}

/** The values from `defaultParameters` suit only the world's own number of nodes. */
function withGivenParameters({ data, givenParameters }: CheckedWorld): CheckWorld {
  const { parameters: _, ...world } = data as CheckWorld
  return { ...world, ...(givenParameters && { parameters: givenParameters }) }
}
