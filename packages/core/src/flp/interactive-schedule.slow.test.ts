import { expect, test } from 'vitest'
import { Random } from '../base/random.ts'
import { paxos } from '../protocols/paxos/paxos.protocol.ts'
import { InteractiveSchedule } from './interactive-schedule.ts'

test('a value that is called impossible never becomes possible again, and each event keeps its promise', () => {
  const random = new Random(1)
  const outcomes = new Set<string>()
  for (let run = 0; run < 6; run += 1) {
    const schedule = new InteractiveSchedule(paxos, [0, 1, 1])
    expect(schedule.possibleValues).toEqual([0, 1])
    for (let step = 0; step < 40; step += 1) {
      const events = schedule.nextEvents(random.pick([0, 1, 2]), 4)
      if (events.length === 0) continue
      const promised = new Set(events.flatMap(({ possibleValues }) => possibleValues))
      expect(schedule.possibleValues).toEqual(expect.arrayContaining([...promised]))
      const event = random.pick(events)
      schedule.take(event)
      expect(schedule.possibleValues).toEqual(event.possibleValues)
    }
    outcomes.add(schedule.possibleValues.join())
  }
  expect([...outcomes]).toEqual(expect.arrayContaining(['0', '1']))
})
