import type { NodeId } from '@quorate/protocol-api'
import type { ExerciseEvent } from '@quorate/protocols/define-protocol/exercise-rule'
import { type MonitoredRun, RunProblem } from './monitored-run.ts'

/** Many times what correct nodes need. */
const maxSettlingMessages = 500

/**
 * Plays the events of a script, or of a world's opening.
 * @throws RunProblem also if an event is impossible
 */
export function playScript(run: MonitoredRun, script: readonly ExerciseEvent[]): void {
  for (const event of script) play(run, event)
}

function play(run: MonitoredRun, event: ExerciseEvent): void {
  if ('settle' in event) return settle(run, event.settle, event.others === 'late')
  if ('deliver' in event) return deliver(run, event)
  if ('lose' in event) return settle(run, [], false)
  if ('crash' in event) return run.crash(event.crash)
  if ('restart' in event) return run.restart(event.restart)
  if ('mine' in event) throw new RangeError('the nodes of an exercise do not mine')
  if ('put' in event) {
    const { node } = run.cluster.setup.commands[event.put] ?? {}
    return run.submit(event.node ?? node ?? 0, event.put)
  }
  if (!run.timersOf(event.node).includes(event.timeout))
    throw impossible(
      `the ${event.timeout} timer of node ${event.node} should fire next, but it is not running`,
    )
  run.fire(event.node, event.timeout)
}

function deliver(run: MonitoredRun, event: Extract<ExerciseEvent, { deliver: unknown }>): void {
  const [from, to] = event.deliver
  const { kind, newest, duplicate, change } = 'kind' in event ? event : noChoice
  const candidates = run.inFlight.filter(
    (one) =>
      one.from === from &&
      one.to === to &&
      (kind === undefined || (run.messageOf(one) as { kind: string }).kind === kind),
  )
  const found = candidates.at(newest ? -1 : 0)
  if (!found)
    throw impossible(
      `node ${to} should receive ${kind ?? 'a message'} from node ${from} next, but none is in flight`,
    )
  const flight = change ? run.replace(found, change(run.messageOf(found))) : found
  if (duplicate) run.duplicate(flight)
  run.deliver(flight)
}

const noChoice: Partial<Extract<ExerciseEvent, { kind: string }>> = {}

/** Delivers the messages among these nodes, oldest first. The others are lost, unless they are kept in flight. */
export function settle(run: MonitoredRun, among: readonly NodeId[] | 'all', keepsOthers: boolean) {
  const isAmong = (node: NodeId) => among === 'all' || among.includes(node)
  for (let delivered = 0; ; delivered++) {
    const flight = run.inFlight.find(({ from, to }) => isAmong(from) && isAmong(to))
    if (!flight) break
    if (delivered === maxSettlingMessages) {
      const message = `the nodes were still sending after ${maxSettlingMessages} messages, although no timer fired. Look for messages that cause each other without end`
      throw new RunProblem({ message })
    }
    run.deliver(flight)
  }
  if (!keepsOthers) for (const flight of run.inFlight.slice()) run.lose(flight)
}

function impossible(reason: string): RunProblem {
  return new RunProblem({
    message: `your nodes did not get into this situation: ${reason}. Compare the timers that they set and the messages that they send with README.md`,
  })
}
