import { timeSpan } from '@quorate/primitives/quantity'
import { visibleText } from '@quorate/primitives/visible-text'
import { answerText } from '@quorate/properties/operation-text'
import type { Micros, NodeId, Outcome, RequestForms } from '@quorate/protocol-api'
import type { TextWithNonce } from '@quorate/protocol-api/contract/transaction-nonce'
import type { FaultDriver } from '../../simulation/faults/fault-driver.ts'
import { leaderOf, membershipOf, nodesOf } from '../../simulation/faults/target-nodes.ts'
import type { Simulator } from '../../simulation/simulator.ts'
import type { KeyValueWorkload } from '../../simulation/workload/key-value.ts'
import { resultOf } from '../../simulation/workload/matching-answers.ts'
import type { ScriptedCommands } from '../../simulation/workload/scripted-commands.ts'
import type { Plan } from '../plan/plan.ts'
import { drawChange } from '../scenario/random-change.ts'
import {
  formatScriptedRequest,
  isKeyValue,
  randomChange,
  type ScriptedRequest,
  transactionIn,
  usesKeys,
} from '../scenario/request-spec.ts'
import { commandOf, type ParsedRequest, parseRequest } from '../scenario/request-text.ts'
import { historyText, type Submission } from './submission.ts'
import type { Submissions } from './submissions.ts'

/** The clients that send scripted requests. */
interface Clients {
  readonly keyValue: KeyValueWorkload | undefined
  readonly scripted: ScriptedCommands | undefined
  readonly forms: RequestForms
}

interface Sent {
  readonly scripted: ScriptedRequest
  /** The request with its time, its node and its command written out. */
  readonly explicit: ScriptedRequest
  readonly submission?: Submission
  answer?: { readonly outcome: Outcome; readonly atMicros: Micros }
}

/** Sends a scenario's scripted requests at their times or triggers, and records the replies. */
export class ScriptedRequests {
  readonly #plan: Plan
  readonly #simulator: Simulator
  readonly #clients: Clients
  readonly #submissions: Submissions | undefined
  readonly #sent: Sent[] = []

  constructor(
    plan: Plan,
    simulator: Simulator,
    clients: Clients,
    faults: FaultDriver,
    submissions: Submissions | undefined,
  ) {
    this.#plan = plan
    this.#simulator = simulator
    this.#clients = clients
    this.#submissions = submissions
    const ofKeys = plan.requests?.filter(usesKeys) ?? []
    for (const request of plan.requests ?? []) {
      const send = (it: NodeId | undefined) => this.#send(request, it, ofKeys.indexOf(request))
      if (request.chain) faults.follow(request.chain, send)
      else simulator.at(request.atMicros, () => send(undefined))
    }
  }

  /** The requests as they were sent. Unsent ones keep their original text. */
  explicit(): string[] {
    return [...this.#sent.map(({ explicit }) => explicit), ...this.#unsent()].map(
      formatScriptedRequest,
    )
  }

  /** The outcome of each request, one line each. Users choose the text of a transaction and the reason for a refusal. */
  report(): string[] {
    return [
      ...this.#sent.map((sent) => `${formatScriptedRequest(sent.explicit)}: ${outcomeText(sent)}`),
      ...this.#unsent().map((request) => `${formatScriptedRequest(request)}: never sent`),
    ].map(visibleText)
  }

  #unsent(): ScriptedRequest[] {
    const sent = new Set(this.#sent.map(({ scripted }) => scripted))
    return this.#plan.requests?.filter((request) => !sent.has(request)) ?? []
  }

  /** @param index its index among the requests that read or write keys */
  #send(scripted: ScriptedRequest, it: NodeId | undefined, index: number): void {
    const simulator = this.#simulator
    const [to] = scripted.target ? nodesOf(simulator, scripted.target, it) : []
    if (scripted.target && to === undefined) return
    const transaction = transactionIn(scripted)
    if (transaction) return this.#submit(scripted, transaction, to)
    const command =
      scripted.command === randomChange ? this.#drawChange(to ?? it) : scripted.command
    if (command === undefined) return
    const target = to === undefined ? undefined : ({ kind: 'nodes', nodes: [to] } as const)
    const sent: Sent = { scripted, explicit: { command, target, atMicros: simulator.nowMicros } }
    this.#sent.push(sent)
    const onOutcome = (outcome: Outcome) => {
      sent.answer = { outcome, atMicros: simulator.nowMicros }
    }
    const request = parseRequest(command)
    const { keyValue, scripted: sender, forms } = this.#clients
    if (isKeyValue(request)) {
      const lease = request.kind === 'read' && request.lease
      keyValue?.submit(simulator, index, { command: request.command, lease, to, onOutcome })
    } else sender?.send(simulator, commandOf(request, forms), to, onOutcome)
  }

  /** A chain has no leader to look for, so by default the first correct node gets the transaction. */
  #submit(scripted: ScriptedRequest, transaction: TextWithNonce, to: NodeId | undefined): void {
    const simulator = this.#simulator
    const [node = 0] = to === undefined ? simulator.correct().keys() : [to]
    const { client } = this.#clients.scripted as ScriptedCommands
    const submission = (this.#submissions as Submissions).submit(
      simulator,
      client,
      node,
      transaction,
    )
    const target = { kind: 'nodes', nodes: [node] } as const
    const explicit = { command: scripted.command, target, atMicros: simulator.nowMicros }
    this.#sent.push({ scripted, explicit, submission })
  }

  /** Undefined while every node is down. */
  #drawChange(node: NodeId | undefined): string | undefined {
    const simulator = this.#simulator
    const membership = membershipOf(simulator, node)
    const leader = node ?? leaderOf(simulator) ?? 0
    const unreachable = simulator.hosts
      .filter((host) => !host.node || !simulator.network.connected(leader, host.self))
      .map((host) => host.self)
    return (
      membership && drawChange(membership, this.#plan.nodes, unreachable, simulator.faultRandom)
    )
  }
}

function outcomeText({ explicit, answer, submission }: Sent): string {
  if (submission) return historyText(submission)
  if (!answer) return 'no answer'
  const { outcome, atMicros } = answer
  if (outcome.kind === 'refused') return `refused (${outcome.reason})`
  const took = timeSpan(atMicros - explicit.atMicros)
  return `done after ${took}${resultText(parseRequest(explicit.command), outcome.result)}`
}

function resultText(request: ParsedRequest, bytes: Uint8Array): string {
  const result = isKeyValue(request) ? resultOf(request.command, bytes) : undefined
  return result && result.kind !== 'put' ? `, answered ${answerText(result)}` : ''
}
