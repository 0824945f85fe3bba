import type { NodeId } from '@quorate/protocol-api'
import type { Monitor, MonitorEvent } from '@quorate/protocol-api/contract/specification'
import {
  allowedChannelFaults,
  allowedClockErrors,
  type Group,
  groupsOf,
  livenessBoundMicros,
} from './declared-model.ts'
import type { Receipt } from './probe-node.ts'
import type { Declaration } from './random-declaration.ts'

/** The nodes of a run. */
type Cluster = Pick<MonitorEvent, 'nodes' | 'byzantine'>

interface RunState {
  /** The nodes that have crashed at least once. */
  crashed: Set<NodeId>
  /** By receiver: the highest sequence number that has arrived, and the lower ones that have not arrived. */
  links: Map<NodeId, { highest: number; missing: Set<number> }>
}

interface ClockState {
  readings: Map<NodeId, { clockMicros: number; nowMicros: number }>
}

/** The runs that are being observed. */
export interface Source {
  /** Such as `the deep search`. */
  readonly name: string
  /** An upper bound on the number of clock jumps since this time. */
  readonly maxJumpsSince?: (timeMicros: number) => number
  /** False if the engine was not told which settings are the user's. */
  readonly knowsUserSettings: boolean
  /** Identifies the run or the world, so that a departure can be reproduced. */
  readonly example?: unknown
}

/** Clocks are integers, and both readings of an interval are rounded. */
const roundingMicros = 4

/**
 * Compares what happens in the runs of a probe with the probe's declaration. It watches through monitors, because every
 * engine calls those along every run that it tries.
 */
export class Observer {
  /** Each kind of departure from the declaration, with the first run that showed it. */
  readonly departures = new Map<string, string>()
  readonly #declaration: Declaration
  /** By the name of the source: the sizes and faults that have occurred. */
  readonly #occurred = new Map<string, Set<string>>()
  readonly #groups = new Map<number, readonly Group[] | undefined>()
  #source: Source | undefined

  constructor(declaration: Declaration) {
    this.#declaration = declaration
  }

  /** Observes the runs of `work`. All other runs are ignored, such as the candidates that a shrinker rejects. */
  async during<T>(source: Source, work: () => T | Promise<T>): Promise<T> {
    this.#source = source
    try {
      return await work()
    } finally {
      this.#source = undefined
    }
  }

  occurredIn(source: string): ReadonlySet<string> {
    return this.#occurred.get(source) ?? new Set()
  }

  /** The monitors never report a violation, since that would end the search. */
  monitors(): Monitor[] {
    const faults: Monitor<RunState> = {
      property: 'faults are observed',
      initial: { crashed: new Set(), links: new Map() },
      requested: (_, event) => this.#requested(event, event.command.kind),
      crashed: (state, event) => this.#crashed(state, event),
      restarted: (_, event) => this.#restarted(event),
      output: (state, event) => {
        const { output } = event
        if (output.kind === 'custom' && output.name === 'received')
          this.#received(state, event, output.value as unknown as Receipt)
      },
    }
    const clocks: Monitor<ClockState> = {
      property: 'clocks are observed',
      initial: { readings: new Map() },
      crashed: ({ readings }, { node }) => void readings.delete(node),
      output: (state, event) => {
        const { output } = event
        if (output.kind === 'custom' && output.name === 'clock')
          this.#readClock(state, event, output.value as number)
      },
    }
    return this.#declaration.readsClock ? [faults, clocks] : [faults]
  }

  /** Notes the loss of a message between two correct nodes that are up. */
  lost(): void {
    this.#note('a lost message', allowedChannelFaults(this.#declaration).lose)
  }

  /** Notes the loss of a message that was in flight when its sender crashed. */
  lostWithSender(): void {
    const { lose } = allowedChannelFaults(this.#declaration)
    this.#note('a message lost with its sender', lose || !this.#declaration.messagesSurviveSender)
  }

  /**
   * Notes how long a message took in a simulation.
   * @param boundMicros the value that `defaultParameters` got
   */
  delayed(micros: number, boundMicros: number): void {
    const { synchrony, takesDelayBound } = this.#declaration
    if (!takesDelayBound) return
    if (micros > boundMicros) this.#note('a delay of more than Δ', synchrony !== 'synchronous')
    else if (micros === boundMicros) this.#note('a delay of Δ')
    // A message that takes no time arrives in the next microsecond.
    else if (micros <= 1) this.#note('a delay of 0')
  }

  /** Notes how long a fault of the network lasted in a simulation. */
  outage(micros: number): void {
    const { longestOutageMicros = Number.POSITIVE_INFINITY } = this.#declaration
    if (micros > longestOutageMicros) this.depart('an outage is longer than longestOutageMicros')
    else if (micros === longestOutageMicros) this.#note('the longest outage')
  }

  /** Notes how long a simulation waited for a goal before it reported a violation. */
  gaveUpAfter(micros: number): void {
    if (micros < livenessBoundMicros(this.#declaration))
      this.depart('a goal counts as missed before the time bound of liveness')
  }

  /** Notes which nodes are down at the end of a run in which progress was demanded. */
  stayedDown(cluster: Cluster, down: readonly NodeId[]): void {
    for (const group of this.#groupsIn(cluster)) {
      const faulty = countIn(group, [...down, ...cluster.byzantine])
      if (faulty > group.maxFaulty) this.depart('more than maxFaulty nodes of a role stay down')
      else if (faulty === group.tolerated && countIn(group, down) === faulty && faulty > 0)
        this.#note(`${faulty} down for good: ${group.name}`)
    }
  }

  depart(what: string): void {
    const source = this.#source
    if (!source) return
    const key = `${source.name}: ${what}`
    if (!this.departures.has(key)) this.departures.set(key, JSON.stringify(source.example) ?? '')
  }

  #note(what: string, isAllowed = true): void {
    if (!this.#source) return
    if (!isAllowed) this.depart(`${what}, which the declaration rules out`)
    const { name } = this.#source
    this.#occurred.set(name, (this.#occurred.get(name) ?? new Set<string>()).add(what))
  }

  /** Judges the size and the Byzantine nodes. A run of a forbidden size has no groups. */
  #groupsIn({ nodes: { length: size }, byzantine }: Cluster): readonly Group[] {
    const { userNodes = size, family } = this.#declaration
    if (!this.#groups.has(size)) this.#groups.set(size, groupsOf(this.#declaration, size))
    const groups = this.#groups.get(size)
    this.#note(`${size} nodes`)
    if (!groups) this.depart('a size that the declaration rules out')
    if (size !== userNodes && this.#source?.knowsUserSettings)
      this.depart('a size that the user did not set')
    for (const group of groups ?? []) {
      const count = countIn(group, byzantine)
      if (count > (family === 'byzantine' ? group.maxFaulty : 0))
        this.depart('more than maxFaulty nodes of a role are Byzantine')
      else if (count > 0) this.#note(`a Byzantine node: ${group.name}`)
    }
    return groups ?? []
  }

  #groupOf(event: MonitorEvent): Group | undefined {
    return this.#groupsIn(event).find(({ members }) => members.includes(event.node))
  }

  #requested(event: MonitorEvent, kind: string): void {
    const group = this.#groupOf(event)
    if (!group) return
    const isListed = this.#groupsIn(event).some(({ commands }) => commands.includes(kind))
    if (isListed && !group.commands.includes(kind))
      this.depart('a command goes to a role that does not list it')
    else this.#note(`the command ${kind}: ${group.name}`)
  }

  #crashed({ crashed }: RunState, event: MonitorEvent): void {
    crashed.add(event.node)
    const group = this.#groupOf(event)
    if (!group) return
    this.#note(`a crash: ${group.name}`)
    if (group.crashes === 'never') this.depart('a node crashes although its role never does')
    const faulty = countIn(group, [...crashed, ...event.byzantine])
    if (group.crashes === 'stop' && faulty > group.maxFaulty)
      this.depart('more than maxFaulty nodes of a role stop')
  }

  #restarted(event: MonitorEvent): void {
    const group = this.#groupOf(event)
    if (group?.crashes === 'stop') this.depart('a node restarts although its role stops')
    else if (group) this.#note(`a restart: ${group.name}`)
  }

  #received({ crashed, links }: RunState, event: MonitorEvent, receipt: Receipt): void {
    const { from, sequence, isFirst } = receipt
    this.#checkSettings(event, receipt)
    if (event.byzantine.includes(from)) return
    const { lose, duplicate, reorder } = allowedChannelFaults(this.#declaration)
    const link = links.get(event.node) ?? { highest: 0, missing: new Set() }
    links.set(event.node, link)
    if (link.missing.delete(sequence)) this.#note('a reordered message', reorder)
    else if (sequence <= link.highest) {
      this.#note('a duplicated message', duplicate)
      if (sequence < link.highest && !reorder)
        this.depart('a duplicate arrives after a later message, on a channel that does not reorder')
    } else {
      // A crash loses only the newest messages of an ordered channel, so a gap ends where the sender has restarted.
      const mayHaveGap =
        lose || reorder || (crashed.has(from) && isFirst) || crashed.has(event.node)
      if (sequence > link.highest + 1 && !mayHaveGap)
        this.depart('a message is skipped on a channel that neither loses nor reorders')
      for (let skipped = link.highest + 1; skipped < sequence; skipped++) link.missing.add(skipped)
      link.highest = sequence
    }
  }

  #checkSettings(event: MonitorEvent, { role, batchSize }: Receipt): void {
    const { nodes, userBatchSize = batchSize } = this.#declaration
    const group = this.#groupOf(event)
    if (group && 'roles' in nodes && role !== group.name)
      this.depart('a host does not tell its node the declared role')
    if (batchSize !== userBatchSize && this.#source?.knowsUserSettings)
      this.depart('a parameter differs from the value that the user set')
  }

  #readClock({ readings }: ClockState, event: MonitorEvent, clockMicros: number): void {
    const { node, nowMicros } = event
    const before = readings.get(node)
    readings.set(node, { clockMicros, nowMicros })
    const { largestDriftPpm, largestJumpMicros, maxOffsetMicros } = allowedClockErrors(
      this.#declaration,
    )
    const offsetMicros = Math.abs(clockMicros - nowMicros)
    if (maxOffsetMicros !== undefined && offsetMicros > maxOffsetMicros)
      this.depart('a clock is further from true time than its bound')
    else if (maxOffsetMicros && offsetMicros > maxOffsetMicros / 2)
      this.#note('a large clock offset')
    if (!before) return
    const elapsedMicros = nowMicros - before.nowMicros
    const errorMicros = clockMicros - before.clockMicros - elapsedMicros
    const driftMicros = (elapsedMicros * largestDriftPpm) / 1e6
    const excessMicros = Math.abs(errorMicros) - driftMicros
    if (excessMicros < -roundingMicros) return
    if (excessMicros <= roundingMicros) {
      if (driftMicros > 10 * roundingMicros)
        this.#note(errorMicros > 0 ? 'the fastest clock' : 'the slowest clock')
      return
    }
    // The end of chaos is a single fault that undoes all earlier jumps, so it may set a clock back by their sum.
    const maxJumps = this.#source?.maxJumpsSince?.(errorMicros > 0 ? before.nowMicros : 0) ?? 0
    if (excessMicros <= maxJumps * largestJumpMicros + roundingMicros) this.#note('a clock jump')
    else this.depart('a clock drifts or jumps beyond its bound')
  }
}

function countIn({ members }: Group, nodes: readonly NodeId[]): number {
  return members.filter((member) => nodes.includes(member)).length
}
