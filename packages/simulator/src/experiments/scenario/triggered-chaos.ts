import type { Protocol, Random } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { hasNodesThat } from '@quorate/protocol-api/system-model/node-faults'
import { formatDuration, parseDuration } from '@quorate/protocol-api/text/units'
import { schemaTriggersOf } from '../../simulation/triggers/trigger-list.ts'
import { hasReads } from '../plan/plan.ts'
import { triggersOf } from '../plan/run-triggers.ts'
import { randomChange } from './request-spec.ts'
import type { Scenario } from './scenario.ts'

/**
 * Whether chaos may aim faults at triggers. Such faults repeat and overlap freely, so the protocol
 * must tolerate any number of restarts, lost messages and delays.
 */
export function toleratesTriggeredChaos(protocol: Protocol): boolean {
  const { synchrony, longestOutageMicros, shape } = protocol
  const allRestart = !hasNodesThat('stop', protocol) && !hasNodesThat('never', protocol)
  const isLossy = Object.values(channelFaultsOf(protocol)).every(Boolean)
  const isTolerant = allRestart && isLossy && synchrony !== 'synchronous'
  return isTolerant && !longestOutageMicros && (shape === 'log' || shape === 'decision')
}

/**
 * Adds triggered faults and requests to the drawn settings of a chaos run. A run gets a few rules, each of
 * which repeats one action at one chain of triggers. A few repeating rules reach deeper states than many
 * one-off faults, for the same reason as in swarm testing.
 */
export function withTriggeredChaos(
  swarmSettings: Partial<Scenario>,
  protocol: Protocol,
  workload: string | undefined,
  random: Random,
): Partial<Scenario> {
  const own: Partial<Scenario> = protocol.triggerSwarmSettings?.(random.split('settings')) ?? {}
  const settings = {
    ...swarmSettings,
    ...own,
    parameters: { ...swarmSettings.parameters, ...own.parameters },
  }
  const rules = new Rules(protocol, settings, workload, random)
  const hasChurn = rules.hasLeader && random.bernoulli(0.35)
  if (hasChurn) rules.addLeaderChurn()
  const hasStaleMessages = random.bernoulli(hasChurn ? 0.1 : 0.3)
  if (hasStaleMessages) rules.addStaleMessages()
  const ruleCounts = hasChurn || hasStaleMessages ? [0, 0, 0, 1] : [1, 1, 2, 3]
  for (let count = random.pick(ruleCounts); count > 0; count--) rules.addRule()
  const { faults, requests } = rules
  const canRead = protocol.requests.read && protocol.requests.write
  const isVaried =
    canRead && hasReads(workload ?? settings.workload ?? 'key-value') && random.bernoulli(0.85)
  // The administrator's arbitrary configurations would soon undo the small steps of the requests.
  const { membershipChanges: _, ...withoutAdministrator } = settings
  const hasAdministrator = requests.length === 0 || random.bernoulli(0.2)
  return {
    ...(hasAdministrator ? settings : withoutAdministrator),
    faults: [...(settings.faults ?? []), ...faults],
    ...(requests.length > 0 && { requests }),
    ...(isVaried && { variedRequests: true }),
  }
}

/** Draws rules, and collects their faults and requests as a scenario writes them. */
class Rules {
  readonly faults: string[] = []
  readonly requests: string[] = []
  readonly hasLeader: boolean
  readonly #protocol: Protocol
  readonly #random: Random
  readonly #changesMembers: boolean
  /** Triggers in groups. A group is drawn first, so that a large one does not crowd out the others. */
  readonly #triggerGroups: readonly (readonly string[])[]
  readonly #groupWeights: readonly number[]
  /** A fortieth of the run. Protocols draw their timeouts so that this is about one of them. */
  readonly #unitMs: number

  constructor(
    protocol: Protocol,
    settings: Partial<Scenario>,
    workload: string | undefined,
    random: Random,
  ) {
    this.#protocol = protocol
    this.#random = random
    this.#changesMembers = settings.membershipChanges === true && !!protocol.membershipOf
    this.#unitMs = parseDuration(settings.for ?? '20s') / 40_000
    const ofProtocol = triggersOf(protocol).map(({ name }) => name)
    const ofWorkload = triggersOf(protocol, workload)
      .map(({ name }) => name)
      .slice(ofProtocol.length)
    const declared = protocol.triggers?.map(({ name }) => name) ?? []
    const elections = ofProtocol.filter((name) => name === 'elected')
    this.hasLeader = elections.length > 0
    const groups: [names: readonly string[], weight: number][] = [
      [declared, 2],
      [elections, 2],
      [ofWorkload, 4],
      [['restarted'], 1],
      [ofProtocol, 1],
      [schemaTriggersOf(protocol), 1],
    ]
    this.#triggerGroups = groups.map(([names]) => names)
    this.#groupWeights = groups.map(([names, weight]) => (names.length > 0 ? weight : 0))
  }

  /** One action at one chain of triggers, both drawn freely. */
  addRule(): void {
    const random = this.#random
    const first = this.#trigger()
    const chain = random.bernoulli(0.2)
      ? [first, `${random.pick(['', 'it:'])}${this.#trigger()}`]
      : [first]
    // Most triggers fire all the time. Without a pause their faults would never let the run move.
    const pause = first === 'elected' ? [] : [this.#time([0.3, 1, 3])]
    const delay = random.bernoulli(0.25) ? [this.#time([0.002, 0.01, 0.1])] : []
    const when = `@every:${[...pause, ...chain, ...delay].join(',')}`
    random.pick([this.#crash, this.#crash, this.#split, this.#split, this.#stall]).call(this, when)
    if (this.#changesMembers && random.bernoulli(0.7)) {
      const transfers = this.#protocol.requests.transfer && random.bernoulli(0.15)
      const asked = chain.at(-1) === 'elected' ? 'it' : this.#leader
      this.requests.push(`${transfers ? 'transfer' : randomChange} at ${asked}${when}`)
    }
    if (chain.some((name) => name === 'restarted' || name === 'crashed')) this.#quickRestarts()
  }

  /**
   * Two or three leaders in a row lose their quorum before their latest messages arrive, and each is asked
   * for a membership change. One leader's unfinished change then meets the next one's. The cluster recovers
   * between such episodes.
   */
  addLeaderChurn(): void {
    const random = this.#random
    const period = this.#time([4, 5, 7])
    for (let index = 0, leaders = random.pick([2, 2, 3]); index < leaders; index++) {
      const when = `@every:${period}${',elected'.repeat(index)}`
      const leader = index === 0 ? this.#leader : 'it'
      // The first leader must be alone, or the others may be too few to elect the second.
      const sameSide = random.pick(
        index === 0 ? ['', '', '', ',some'] : [',random', ',random', ',some'],
      )
      this.faults.push(`partition:${leader}${sameSide}|rest${when}+${this.#time([2, 3, 4])}`)
      this.faults.push(`reset:${leader}${when}`)
      if (this.#changesMembers) this.requests.push(`${randomChange} at ${leader}${when}`)
    }
  }

  /**
   * Nodes restart quickly, and get messages from before the restart just when they have begun
   * something new. A correct node ignores those, so many triggers can be used at once.
   */
  addStaleMessages(): void {
    const declared = this.#protocol.triggers?.map(({ name }) => name) ?? []
    const triggers = [...declared.filter(() => this.#random.bernoulli(0.8)), this.#trigger()]
    for (const trigger of new Set(triggers))
      this.faults.push(`redeliver:it@every:restarted,it:${trigger}`)
    this.faults.push(`redeliver:it@every:${this.#time([0.3, 1])},${this.#trigger()}`)
    // A node that has caught up would reply correctly even if it accepted an old message.
    if (this.#protocol.shape === 'log' && this.#random.bernoulli(0.75))
      this.faults.push(`cut:rest>it@every:restarted,it:committed+${this.#time([0.3, 0.6])}`)
    this.#quickRestarts()
  }

  #crash(when: string): void {
    const target = this.#random.pick(['it', 'it', 'it', 'it', this.#leader, 'all'])
    this.faults.push(`crash:${target}${when}+${this.#time([0.01, 0.01, 0.3, 2, 4])}`)
    if (this.#random.bernoulli(0.5)) this.faults.push(`reset:${target}${when}`)
  }

  #split(when: string): void {
    const random = this.#random
    const ofMembers = this.#changesMembers
      ? ['partition:old-voters|rest', 'partition:new-voters|rest']
      : []
    const others = [
      `partition:${this.#leader},some|rest`,
      'cut:it>rest',
      'cut:rest>it',
      ...ofMembers,
    ]
    const split = random.bernoulli(0.4) ? 'partition:it,some|rest' : random.pick(others)
    this.faults.push(`${split}${when}+${this.#time([1, 3, 3, 5])}`)
    // A partition does not stop the messages that the triggering step has already sent.
    if (random.bernoulli(0.75)) this.faults.push(`reset:it${when}`)
  }

  #stall(when: string): void {
    const stall = this.#random.pick(['pause:it', 'disk-slow:it:100x', `pause:${this.#leader}`])
    this.faults.push(`${stall}${when}+${this.#time([0.3, 2, 4])}`)
  }

  /** Restarts that are over before any other node notices. */
  #quickRestarts(): void {
    const target = this.#random.pick(['non-leader', 'non-leader', 'non-leader', 'random'])
    this.faults.push(`crash:${target}@every:${this.#time([0.3, 0.5, 1])}+${this.#time([0.01])}`)
  }

  get #leader(): string {
    return (this.hasLeader && this.#protocol.leader) || 'random'
  }

  #trigger(): string {
    const group = this.#triggerGroups[
      this.#random.weighted(this.#groupWeights)
    ] as readonly string[]
    // In lower case, as a flag gives it.
    return this.#random.pick(group).toLowerCase()
  }

  /** One of these multiples of the unit. */
  #time(multiples: readonly number[]): string {
    return formatDuration(
      Math.max(1, Math.round(this.#random.pick(multiples) * this.#unitMs * 1_000)),
    )
  }
}
