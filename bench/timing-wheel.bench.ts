/**
 * Compares the simulator's event queue with a binary heap, in millions of events per second. Each removed
 * event is replaced with a new one, as in a run with a steady load.
 */
import { Random } from '../packages/primitives/src/random.ts'
import { EventHeap } from '../packages/simulator/src/simulation/event-queue/event-heap.ts'
import { ScheduledEvent } from '../packages/simulator/src/simulation/event-queue/scheduled-event.ts'
import { TimingWheel } from '../packages/simulator/src/simulation/event-queue/timing-wheel.ts'
import { sized } from './size.ts'

type Queue = Pick<TimingWheel, 'schedule' | 'take'>

/** The wheel's heap, without the wheel. */
function heapAlone(): Queue {
  const heap = new EventHeap()
  let sequence = 0
  return {
    schedule(time, kind, node, a, b, payload) {
      const event = new ScheduledEvent(time, sequence++, kind, node, a, b, payload)
      heap.add(event)
      return event
    },
    take() {
      const first = heap.events[0] as ScheduledEvent
      heap.delete(first)
      return first
    },
  }
}

const messageKind = 0
const events = sized(1_000_000, 50_000)
const repetitions = sized(5, 1)
/** A message takes up to 2 ms. */
const maxDelayMicros = 2_000

/** Events per second, with `pending` messages in the queue. */
function measure(queue: Queue, pending: number): number {
  const random = new Random(1)
  const payload = { text: 'a message' }
  for (let i = 0; i < pending; i++) {
    queue.schedule(random.below(maxDelayMicros), messageKind, i, 0, 0, payload)
  }
  const begun = process.cpuUsage().user
  for (let i = 0; i < events; i++) {
    const { timeMicros, node } = queue.take(Infinity) as ScheduledEvent
    queue.schedule(timeMicros + random.below(maxDelayMicros), messageKind, node, 0, 0, payload)
  }
  return (events * 1_000_000) / (process.cpuUsage().user - begun)
}

/** Measures both in turn, so that a busy machine slows both, and takes the best of several. */
function compare(pending: number): void {
  let wheel = 0
  let heap = 0
  for (let i = 0; i < repetitions; i++) {
    wheel = Math.max(wheel, measure(new TimingWheel(), pending))
    heap = Math.max(heap, measure(heapAlone(), pending))
  }
  const million = (rate: number): string => (rate / 1e6).toFixed(1).padStart(6)
  const what = `${pending} pending`.padEnd(30)
  const ratio = (wheel / heap).toFixed(1)
  process.stdout.write(`${what}  wheel ${million(wheel)}  heap ${million(heap)}  ratio ${ratio}\n`)
}

for (const pending of [10, 1_000, 100_000]) compare(pending)
