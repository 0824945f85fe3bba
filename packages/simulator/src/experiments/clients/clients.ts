import type { ClientContext, Micros, RequestForms } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { withoutNonce } from '@quorate/protocol-api/contract/transaction-nonce'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import type { Simulator, Workload } from '../../simulation/simulator.ts'
import { Administrator } from '../../simulation/workload/administrator.ts'
import { ClientGroups } from '../../simulation/workload/client-groups.ts'
import { CommandWorkload } from '../../simulation/workload/commands.ts'
import { KeyValueWorkload } from '../../simulation/workload/key-value.ts'
import {
  defaultKeyValueSettings,
  defaultMaxOperations,
} from '../../simulation/workload/key-value-settings.ts'
import { ListedCommandWorkload } from '../../simulation/workload/listed-commands.ts'
import { PaymentWorkload } from '../../simulation/workload/payments.ts'
import { ProposalWorkload } from '../../simulation/workload/proposals.ts'
import { ScriptedCommands } from '../../simulation/workload/scripted-commands.ts'
import { SteppedCommandWorkload } from '../../simulation/workload/stepped-commands.ts'
import { TransactionWorkload } from '../../simulation/workload/transactions.ts'
import { faultyShare } from '../plan/derived-settings.ts'
import type { Plan } from '../plan/plan.ts'
import { transactionIn, usesKeys } from '../scenario/request-spec.ts'
import { StoreWorkload } from '../store/store-workload.ts'
import { clientTimeoutOf } from './client-timeout.ts'
import { ListedClients } from './listed-clients.ts'

/** Proposals are made within this time from the start, unless nodes begin in lockstep. */
const proposalSpreadMicros = 10_000

/** The mean pause of a client that sends a protocol's own commands. */
const commandThinkMicros = 50_000

/** With few keys, a read that misses a write is likely to be of the key that was written. */
const variedKeys = 3

/** The total number of clients: those of the workload, those of scripted requests, and the administrator. */
export function clientsOf(plan: Plan): number {
  const { clients, workload, nodes, membershipChanges } = plan
  const ofWorkload = clients + (workload === 'store' ? nodes : 0)
  return ofWorkload + scriptedClientsOf(plan) + (membershipChanges ? 1 : 0)
}

/** One client for each request that reads or writes keys, followed by one for all other requests. */
export function scriptedClientsOf({ requests = [] }: Plan): number {
  const ofKeys = requests.filter(usesKeys).length
  return ofKeys + (ofKeys < requests.length ? 1 : 0)
}

/** The clients of a chain keep to the pace of its blocks. */
function chainClientsOf(plan: Plan) {
  const intervalMicros = blockIntervalOf(plan) ?? 1_000_000
  return {
    clients: plan.clients,
    thinkMicros: plan.thinkMicros ?? intervalMicros,
    timeoutMicros: Math.round(5 * intervalMicros),
  }
}

function commandWorkloadOf(plan: Plan): CommandWorkload {
  const { protocol, clients, thinkMicros = commandThinkMicros, commands, steps } = plan
  const settings = { clients, thinkMicros }
  const asks = steps?.filter((step) => step.kind === 'ask')
  if (asks) return new SteppedCommandWorkload(protocol, settings, asks)
  if (commands) return new ListedCommandWorkload(protocol, settings, commands)
  return new CommandWorkload(protocol, settings)
}

/** The clients of a run: those of its workload, and an administrator if the membership changes. */
export class Clients {
  readonly keyValue: KeyValueWorkload | undefined
  readonly store: StoreWorkload | undefined
  readonly proposals: ProposalWorkload | undefined
  readonly payments: PaymentWorkload | undefined
  readonly transactions: TransactionWorkload | undefined
  readonly commands: CommandWorkload | undefined
  /** Sends the scripted requests that do not read or write keys. */
  scripted: ScriptedCommands | undefined
  /** Turns requests into the protocol's commands. */
  readonly forms: RequestForms
  /** Replaces all other clients if the run's steps list standard requests. */
  readonly listed: ListedClients | undefined
  /** The clients whose latency is measured. */
  private readonly measured:
    | KeyValueWorkload
    | StoreWorkload
    | ProposalWorkload
    | PaymentWorkload
    | TransactionWorkload
    | CommandWorkload
    | undefined
  /** All of them together; undefined if there are none. */
  readonly all: Workload | undefined

  /**
   * @param onLatency called with each operation's latency, when it completes or is given up
   * @param requests turns requests into the protocol's commands: its own forms, or ones that also remember
   * each command
   * @param maxOperations the run ends after this many operations
   */
  constructor(
    plan: Plan,
    onLatency: (micros: Micros, isGivenUp?: boolean) => void,
    requests: RequestForms = plan.protocol.requests,
    maxOperations = defaultMaxOperations,
  ) {
    this.forms = requests
    if (plan.steps && plan.workload !== 'commands') {
      const asks = plan.steps.filter((step) => step.kind === 'ask')
      const { nodes } = plan
      const size = { nodes, endpoints: clientsOf(plan) }
      this.listed = new ListedClients(asks, requests, plan.protocol.clients, size)
      this.all = this.listed
      return
    }
    const { read, write, propose, pay, submit } = requests
    if (plan.workload === 'key-value' && write) {
      this.keyValue = new KeyValueWorkload(
        {
          ...defaultKeyValueSettings,
          clients: plan.clients,
          thinkMicros: plan.thinkMicros ?? defaultKeyValueSettings.thinkMicros,
          operationsPerSecond: plan.operationsPerSecond,
          // A chaos run instead goes on until every client has had an answer.
          restsAfterGivingUp: plan.operationsPerSecond !== undefined && !plan.chaos,
          readShare: plan.readShare ?? defaultKeyValueSettings.readShare,
          maxOperations,
          keys: plan.variedRequests ? variedKeys : defaultKeyValueSettings.keys,
          timeoutMicros: clientTimeoutOf(plan, defaultKeyValueSettings.timeoutMicros),
          scriptedClients: plan.requests?.filter(usesKeys).length ?? 0,
          spreadsReads: plan.variedRequests ?? false,
          requestBytes: plan.requestBytes,
          ...plan.clientSettings,
        },
        { write, ...(read && { read }) },
        plan.protocol.clients,
      )
    }
    if (plan.workload === 'proposals' && propose) {
      this.proposals = new ProposalWorkload(
        {
          clients: plan.clients,
          values: plan.protocol.proposedValues,
          spreadMicros: plan.protocol.synchrony === 'synchronous' ? 0 : proposalSpreadMicros,
          timeoutMicros: 2_000_000,
        },
        propose,
      )
    }
    if (plan.workload === 'payments' && pay) {
      const settings = { ...chainClientsOf(plan), maximumAmount: 1_000_000, fee: 1_000 }
      this.payments = new PaymentWorkload(settings, pay)
    }
    if (plan.workload === 'transactions' && submit) {
      const draw = chainStateOf(plan.protocol)?.drawTransaction
      const settings = {
        ...chainClientsOf(plan),
        awaits: plan.awaits ?? 'included',
        draw:
          draw && plan.scenario.nonceInText
            ? (context: ClientContext) => withoutNonce(draw(context))
            : draw,
        scripted: plan.requests?.flatMap((request) => transactionIn(request) ?? []) ?? [],
      }
      this.transactions = new TransactionWorkload(settings, submit)
    }
    if (plan.workload === 'store') this.store = new StoreWorkload(plan, maxOperations)
    if (plan.workload === 'commands') this.commands = commandWorkloadOf(plan)
    const ofWorkload = this.progressing ?? this.proposals ?? this.payments
    if (ofWorkload) ofWorkload.onLatency = onLatency
    this.measured = ofWorkload
    this.all = this.together(plan, ofWorkload, requests)
  }

  /** The clients of a replicated state machine. */
  get served(): KeyValueWorkload | StoreWorkload | undefined {
    return this.keyValue ?? this.store
  }

  /** The clients that must all make progress once the faults are over. */
  get progressing():
    | KeyValueWorkload
    | StoreWorkload
    | TransactionWorkload
    | CommandWorkload
    | undefined {
    return this.served ?? this.transactions ?? this.commands
  }

  /** From now on, clients only finish what they have begun. */
  stop(): void {
    const workload = this.keyValue ?? this.transactions ?? this.commands
    if (workload) workload.isStopping = true
  }

  /** For each unanswered operation, how long its client has waited so far. */
  waits(simulator: Simulator): Iterable<Micros> {
    return this.measured?.waits(simulator) ?? []
  }

  private together(
    plan: Plan,
    ofWorkload: Workload | undefined,
    requests: RequestForms,
  ): Workload | undefined {
    const groups = ofWorkload ? [{ workload: ofWorkload, firstClient: 0 }] : []
    if (plan.requests?.some((request) => !usesKeys(request))) {
      const client = clientsOf(plan) - (plan.membershipChanges ? 2 : 1)
      this.scripted = new ScriptedCommands(client)
      groups.push({ workload: this.scripted, firstClient: client })
    }
    if (plan.membershipChanges) {
      const pace = Math.max(200_000, plan.endMicros / 20)
      const until = plan.endMicros * faultyShare
      const last = clientsOf(plan) - 1
      const administrator = new Administrator(requests, last, pace, until)
      groups.push({ workload: administrator, firstClient: last })
    }
    return groups.length > 0 ? new ClientGroups(groups) : undefined
  }
}
