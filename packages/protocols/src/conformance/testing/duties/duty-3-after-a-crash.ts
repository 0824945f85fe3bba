import type { DutyTest, HostUnderTest } from '../host-under-test.ts'
import {
  defaultHostConfig,
  longMicros,
  mustEqual,
  mustHold,
  shortMicros,
  slowDisk,
  Trial,
} from '../trial.ts'

const notes = ['a', 'b', 'c', 'd', 'e', 'f']

const isPrefix = (some: readonly string[], all: readonly string[]): boolean =>
  some.length <= all.length && some.every((note, i) => note === all[i])

async function durableComesBack(host: HostUnderTest): Promise<void> {
  await Trial.run(host, defaultHostConfig, async (trial) => {
    for (const note of notes) await trial.perform(0, { kind: 'record', note })
    await trial.until('every record is durable', () =>
      trial.observations(0, 'durable').some(({ seen }) => seen.position === notes.length),
    )
    const recorded = trial.recorded(0)
    mustEqual('what was recorded', [...recorded].sort(), notes)
    for (let life = 2; life < 5; life += 1) {
      await trial.crash(0)
      await trial.restart(0)
      await trial.until('the node restarts', () => trial.observations(0, 'started').length === life)
      mustEqual('the recovered records', trial.recovered(0), recorded)
    }
    await trial.perform(0, { kind: 'record', note: 'g' })
    await trial.until(
      'one more record',
      () => trial.observations(0, 'recorded').length > notes.length,
    )
    const position = trial.observations(0, 'recorded').at(-1)?.seen.position
    mustEqual('the position of the next record', position, notes.length + 1)
  })
}

/**
 * A record that was not durable may have reached the disk or not, but never without all records
 * before it.
 */
async function prefixComesBack(host: HostUnderTest): Promise<void> {
  const survivors = new Set<number>()
  const seeds = host.cannot.seed === undefined ? 12 : 2
  for (let seed = 1; seed <= seeds; seed += 1) {
    await Trial.run(host, { ...slowDisk, seed }, async (trial) => {
      for (const note of notes) {
        await trial.perform(0, { kind: 'record', note })
        await trial.pass(3_000)
      }
      await trial.pass(shortMicros)
      mustEqual('what is durable', trial.observations(0, 'durable'), [])
      const recorded = trial.recorded(0)
      await trial.crash(0)
      await trial.restart(0)
      await trial.until('the node restarts', () => trial.observations(0, 'started').length === 2)
      const kept = trial.recovered(0)
      mustHold(
        isPrefix(kept, recorded),
        `it wrote ${recorded.join()}, but recovered ${kept.join()}`,
      )
      survivors.add(kept.length)
      // The recovered records must survive another crash.
      await trial.crash(0)
      await trial.restart(0)
      await trial.until(
        'the node restarts again',
        () => trial.observations(0, 'started').length === 3,
      )
      mustEqual('the records after a second crash', trial.recovered(0), kept)
    })
  }
  if (seeds > 2) mustHold(survivors.size > 1, 'every crash kept the same number of records')
}

async function nothingElse(host: HostUnderTest): Promise<void> {
  await Trial.run(host, defaultHostConfig, async (trial) => {
    const first = trial.observations(0, 'started')[0]?.seen
    await trial.perform(1, { kind: 'sendBytes', to: 0, content: Uint8Array.of(1, 2, 3) })
    await trial.perform(0, { kind: 'apply', command: Uint8Array.of(0, 1) })
    await trial.until('bytes are kept', () => trial.received(0).length > 0)
    await trial.until('a command ran', () => trial.observations(0, 'applied').length > 0)
    await trial.crash(0)
    await trial.restart(0)
    await trial.until('the node restarts', () => trial.observations(0, 'started').length === 2)
    const second = trial.observations(0, 'started')[1]?.seen
    mustEqual('the memory after a restart', second?.memory, 0)
    mustEqual('the state machine after a restart', second?.application, first?.application)
  })
}

async function timersDie(host: HostUnderTest): Promise<void> {
  await Trial.run(host, defaultHostConfig, async (trial) => {
    const delayMicros = 50_000
    await trial.perform(0, { kind: 'setTimer', timer: 'first', delayMicros, cancels: false })
    await trial.perform(0, {
      kind: 'setTimer',
      timer: 'second',
      delayMicros: 200_000,
      cancels: false,
    })
    await trial.until('the timers are set', () => trial.observations(0, 'asked').length === 2)
    await trial.crash(0)
    const before = trial.observations(0, 'fired').length
    const fired = (): number => trial.observations(0, 'fired').length - before
    await trial.restart(0)
    await trial.pass(500_000)
    mustEqual('timers of an earlier incarnation that fired', fired(), 0)
    await trial.perform(0, { kind: 'setTimer', timer: 'first', delayMicros, cancels: false })
    await trial.until('a timer of this incarnation fires', () => fired() > 0)
  })
}

async function downIsDown(host: HostUnderTest): Promise<void> {
  await Trial.run(host, slowDisk, async (trial) => {
    const actions = [
      { kind: 'setTimer', timer: 'first', delayMicros: 10_000, cancels: false },
      { kind: 'record', note: 'x' },
    ] as const
    await trial.perform(0, ...actions)
    await trial.until('it was asked', () => trial.observations(0, 'asked').length > 0)
    await trial.perform(1, { kind: 'send', to: 0, note: 'too late' })
    await trial.crash(0)
    const before = trial.reports(0).length
    await trial.perform(0, { kind: 'look' })
    await trial.pass(longMicros)
    mustEqual('what a node did while it was down', trial.reports(0).length - before, 0)
    await trial.restart(0)
    await trial.pass(longMicros)
    const life = trial.reports(0).slice(before)
    mustEqual(
      'the steps after a restart',
      life.map(({ seen }) => seen.kind),
      ['started'],
    )
  })
}

async function startsOnceAndFirst(host: HostUnderTest): Promise<void> {
  await Trial.run(host, { ...defaultHostConfig, syncMicros: 4_000 }, async (trial) => {
    for (let life = 0; life < 4; life += 1) {
      for (let i = 0; i < 4; i += 1) {
        await trial.perform(0, { kind: 'record', note: `${life}.${i}` })
        await trial.pass(2_500)
      }
      await trial.crash(0)
      await trial.restart(0)
    }
    await trial.pass(shortMicros)
    const lives: string[][] = [[]]
    for (const entry of trial.log) {
      if (entry.kind === 'restarted') lives.push([])
      if (entry.kind === 'said' && entry.node === 0) lives.at(-1)?.push(entry.report.seen.kind)
    }
    for (const life of lives) {
      mustEqual('the first step of an incarnation', life[0], 'started')
      mustEqual('starts in one incarnation', life.filter((kind) => kind === 'started').length, 1)
    }
  })
}

/** A sync that a crash interrupted must not complete in the next incarnation. */
async function oldPositions(host: HostUnderTest): Promise<void> {
  await Trial.run(host, slowDisk, async (trial) => {
    await trial.perform(0, { kind: 'record', note: 'x' }, { kind: 'record', note: 'y' })
    await trial.pass(shortMicros)
    await trial.crash(0)
    await trial.restart(0)
    await trial.until('the node restarts', () => trial.observations(0, 'started').length === 2)
    const kept = trial.recovered(0).length
    await trial.perform(0, { kind: 'record', note: 'z' }, { kind: 'send', to: 1, note: 'after z' })
    await trial.pass(slowDisk.syncMicros / 2)
    const early = trial.observations(0, 'durable').filter(({ seen }) => seen.position > kept)
    mustEqual('positions that are durable too early', early, [])
    mustEqual('messages that left too early', trial.received(1), [])
    await trial.until('z is durable', () => trial.received(1).length > 0)
    const positions = trial.observations(0, 'durable').map(({ seen }) => seen.position)
    mustEqual('the last position', positions.at(-1), kept + 1)
  })
}

/** After a crash a node recovers exactly its durable records, and its timers are cancelled. */
export const duty3: readonly DutyTest[] = [
  {
    duty: 3,
    name: 'recovers all durable records in order, after every crash',
    needs: ['crash'],
    run: durableComesBack,
  },
  {
    duty: 3,
    name: 'recovers at most a prefix of the unsynced records',
    needs: ['crash', 'slow disk'],
    run: prefixComesBack,
  },
  {
    duty: 3,
    name: 'recovers nothing else: memory and the state machine start empty',
    needs: ['crash'],
    run: nothingElse,
  },
  { duty: 3, name: 'lets timers die with their node', needs: ['crash', 'clock'], run: timersDie },
  {
    duty: 3,
    name: 'lets a node that is down do nothing, and keeps nothing for it',
    needs: ['crash', 'clock', 'slow disk'],
    run: downIsDown,
  },
  {
    duty: 3,
    name: 'starts a node once in each incarnation, before anything else',
    needs: ['crash'],
    run: startsOnceAndFirst,
  },
  {
    duty: 3,
    name: 'never completes an fsync of an earlier incarnation',
    needs: ['crash', 'slow disk'],
    run: oldPositions,
  },
]
