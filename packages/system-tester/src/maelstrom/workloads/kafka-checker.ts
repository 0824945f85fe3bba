import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import { isOk, type Operation, operationsOf } from '../../history/operations.ts'
import { propertyResult, type Violation } from '../../history/properties.ts'
import type { Json } from '../../messages/json.ts'
import type { HistoryEvent, PropertyResult, WorkloadResult } from '../../messages/workload.ts'
import { type Assigned, nextOffset, type Offset, type Offsets, type Sent } from './kafka-client.ts'
import { earlyCommit, forgottenCommit } from './kafka-commits.ts'
import { inLog, type Log, logsOf, type Observation, observationFrom } from './kafka-logs.ts'
import { briefText } from './replies.ts'

/** Checks that all operations agree on one log per key. Offsets may have gaps, and polls may be stale. */
export function checkKafka(history: readonly HistoryEvent[]): WorkloadResult {
  const operations = operationsOf(history)
  const logs = logsOf(operations)
  const inAnyLog = (find: (log: Log) => Violation | undefined) => {
    for (const log of logs.values()) {
      const violation = find(log)
      if (violation) return violation
    }
    return undefined
  }
  const total = (noun: string, countIn: (log: Log) => number, plural?: string) =>
    examined(
      [...logs.values()].reduce((sum, log) => sum + countIn(log), 0),
      noun,
      plural,
    )
  const offsets = total('returned offset', ({ observations: { length } }) =>
    length > 1 ? length : 0,
  )
  const polled = total('polled message', (log) => log.reads.flatMap((one) => one.entries).length)
  const sends = total('acknowledged send', (log) => [...log.sends.values()].filter(isOk).length)
  const laterSends = total('pair of sends', pairsOfSends, 'pairs of sends')
  const listed = operations
    .filter((one) => one.invocation.f === 'assign' && isOk(one))
    .flatMap(({ completion }) => Object.keys((completion.value as Assigned).committed))
  const commits = examined(listed.length, 'listed commit')
  return {
    properties: [
      propertyResult('each offset has one message', offsets, inAnyLog(sharedOffset)),
      propertyResult('each message has one offset', offsets, inAnyLog(duplicateMessage)),
      propertyResult(
        'polls return only messages that were sent',
        polled,
        inAnyLog(unexpectedMessage),
      ),
      propertyResult('polls never go back', polled, inAnyLog(nonmonotonicPoll)),
      propertyResult('polls skip no message', polled, inAnyLog(skippedMessage)),
      propertyResult(
        "a client's sends get increasing offsets",
        laterSends,
        inAnyLog(nonmonotonicSend),
      ),
      noMessageIsLost(logs.values(), operations, sends),
      propertyResult('committed offsets skip no message', commits, earlyCommit(operations, logs)),
      propertyResult('no committed offset is forgotten', commits, forgottenCommit(operations)),
    ],
    details: { keys: logs.size },
  }
}

/** `n0 acknowledged message 3 at offset 2`. */
function claimText({ offset, msg, operation: { completion } }: Observation): string {
  const verb = completion.f === 'send' ? 'acknowledged' : 'returned'
  return `${completion.node} ${verb} message ${briefText(msg)} at offset ${offset}`
}

function contradiction(log: Log, first: Observation, second: Observation): Violation {
  const sentence = `${claimText(first)}, but ${claimText(second)}`
  return inLog(log, sentence, [first.operation, second.operation])
}

function sharedOffset(log: Log): Violation | undefined {
  let first: Observation | undefined
  for (const observation of log.observations) {
    if (first?.offset !== observation.offset) first = observation
    else if (first.msg !== observation.msg) return contradiction(log, first, observation)
  }
  return undefined
}

function duplicateMessage(log: Log): Violation | undefined {
  const firstByMessage = new Map<Json, Observation>()
  for (const observation of log.observations) {
    const first = firstByMessage.get(observation.msg) ?? observation
    if (first.offset !== observation.offset) return contradiction(log, first, observation)
    firstByMessage.set(observation.msg, first)
  }
  return undefined
}

function unexpectedMessage(log: Log): Violation | undefined {
  for (const observation of log.observations) {
    const { msg, operation } = observation
    const send = log.sends.get(msg)
    if (!send || send.invocation.index > operation.completion.index)
      return inLog(log, `${claimText(observation)}, which no client had sent`, [operation])
    const { type, node, error } = send.completion
    if (type !== 'fail') continue
    const sentence = `${claimText(observation)}, although ${node} refused it with ${error}, which means that the send had no effect`
    return inLog(log, sentence, [send, operation])
  }
  return undefined
}

function nonmonotonicPoll(log: Log): Violation | undefined {
  for (const { from = 0, entries, operation } of log.reads) {
    let previous: Offset | undefined
    for (const [offset] of entries) {
      if (previous === undefined ? offset < from : offset <= previous) {
        const when =
          previous === undefined ? `to a poll from offset ${from}` : `after offset ${previous}`
        const sentence = `${operation.completion.node} returned offset ${offset} ${when}`
        return inLog(log, sentence, [operation])
      }
      previous = offset
    }
  }
  return undefined
}

function skippedMessage(log: Log): Violation | undefined {
  for (const { from, entries, operation } of log.reads) {
    const returned = new Set(entries.map(([offset]) => offset))
    let position = from
    for (const [offset] of entries) {
      const next = observationFrom(log, position ?? offset)
      if (next && next.offset < offset && !returned.has(next.offset)) {
        const sentence = `${claimText(next)}, but a poll of ${operation.completion.node} from offset ${from ?? 0} skipped it and returned offset ${offset}`
        return inLog(log, sentence, [next.operation, operation])
      }
      position = nextOffset(offset)
    }
  }
  return undefined
}

/** A client's first send to a key has nothing to be compared with. */
function pairsOfSends(log: Log): number {
  const processes = [...log.sends.values()].filter(isOk).map(({ completion }) => completion.process)
  return processes.length - new Set(processes).size
}

function nonmonotonicSend(log: Log): Violation | undefined {
  const latestByProcess = new Map<number, Observation>()
  for (const operation of [...log.sends.values()].filter(isOk)) {
    const { process, value } = operation.completion
    const observation = { ...(value as Sent), operation }
    const latest = latestByProcess.get(process)
    if (latest && observation.offset <= latest.offset) {
      const sentence = `${claimText(latest)}, but the same client's next message at offset ${observation.offset}`
      return inLog(log, sentence, [latest.operation, operation])
    }
    latestByProcess.set(process, observation)
  }
  return undefined
}

/** A message that nobody polled counts as lost only if a final poll of its key succeeded. */
function noMessageIsLost(
  logs: Iterable<Log>,
  operations: readonly Operation[],
  sends: Examined,
): PropertyResult {
  const finalPolls = new Map<string, Operation>()
  for (const operation of operations.filter(({ invocation }) => invocation.isFinal)) {
    for (const key of Object.keys(operation.invocation.value as Offsets))
      if (isOk(operation) || !finalPolls.has(key)) finalPolls.set(key, operation)
  }
  const name = 'no message is lost'
  let whyInconclusive: string | undefined
  for (const log of logs) {
    const polled = new Set(log.reads.flatMap(({ entries }) => entries.map(([, msg]) => msg)))
    const unseen = log.observations.find(({ msg }) => !polled.has(msg))
    if (!unseen) continue
    const finalPoll = finalPolls.get(log.key)
    if (finalPoll && isOk(finalPoll)) {
      const sentence = `${claimText(unseen)}, but no poll returned it, not even the final ones`
      return propertyResult(name, sends, inLog(log, sentence, [unseen.operation, finalPoll]))
    }
    whyInconclusive ??= finalPoll
      ? `a final poll of ${finalPoll.completion.node} ended with ${finalPoll.completion.error}`
      : 'the run ended before the final polls'
  }
  return propertyResult(name, sends, undefined, whyInconclusive)
}
