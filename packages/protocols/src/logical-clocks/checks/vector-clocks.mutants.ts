import type { Mutant, NodeId } from '@quorate/protocol-api'
import { type Relation, VectorClocks, type VectorMessage } from '../vector-clocks.ts'

class IgnoresSendersClock extends VectorClocks {
  override merged(_sent: readonly number[]): number[] {
    return [...this.now]
  }
}

class TakesSendersClock extends VectorClocks {
  override merged(sent: readonly number[]): number[] {
    return sent.map((count, process) =>
      process === this.host.self ? (this.now[process] as number) : count,
    )
  }
}

class DoesNotTickOnReceipt extends VectorClocks {
  override stampOfReceipt(sent: readonly number[], _from: NodeId): number[] {
    return this.merged(sent)
  }
}

class TicksSendersEntry extends VectorClocks {
  override stampOfReceipt(sent: readonly number[], from: NodeId): number[] {
    return super
      .stampOfReceipt(sent, from)
      .map((count, process) => (process === from ? count + 1 : count))
  }
}

class ClockInMemory extends VectorClocks {
  override start(): void {
    this.clock = this.host.nodes.map(() => 0)
    super.start()
  }
}

class SendsBeforeWriting extends VectorClocks {
  override transmit(to: NodeId, message: VectorMessage): void {
    this.host.sendEagerly(to, message)
  }
}

class ComparesSums extends VectorClocks {
  override relation(a: readonly number[], b: readonly number[]): Relation {
    const [left, right] = [sumOf(a), sumOf(b)]
    if (left < right) return 'before'
    return left > right ? 'after' : 'concurrent'
  }
}

class ComparesFirstDifference extends VectorClocks {
  override relation(a: readonly number[], b: readonly number[]): Relation {
    const index = a.findIndex((count, process) => count !== b[process])
    if (index < 0) return 'concurrent'
    return (a[index] as number) < (b[index] as number) ? 'before' : 'after'
  }
}

function sumOf(vector: readonly number[]): number {
  return vector.reduce((sum, count) => sum + count, 0)
}

export const vectorMutants: readonly Mutant<VectorClocks>[] = [
  {
    name: 'no-maximum-on-receipt',
    bug: 'a receipt increments its own entry but does not merge the message’s timestamp',
    breaks: ['clock condition'],
    node: IgnoresSendersClock,
  },
  {
    name: 'copied-on-receipt',
    bug: "a receipt copies the sender's entries, even if the receiver knows of later events",
    breaks: ['clock condition'],
    node: TakesSendersClock,
  },
  {
    name: 'no-tick-on-receipt',
    bug: 'a receipt merges the timestamps but does not increment its own entry',
    breaks: ['clock condition', 'strong clock condition'],
    node: DoesNotTickOnReceipt,
  },
  {
    name: 'ticks-for-sender',
    bug: "a receipt also increments the sender's entry, as if the sender had had one more event",
    breaks: ['clock condition', 'strong clock condition'],
    node: TicksSendersEntry,
  },
  {
    name: 'clock-in-memory',
    bug: 'a restarted process resets its clock to zero',
    breaks: ['clock condition'],
    node: ClockInMemory,
  },
  {
    name: 'sent-before-written',
    bug: 'a message is sent before its send event is on disk',
    breaks: ['event durability', 'clock condition', 'strong clock condition'],
    node: SendsBeforeWriting,
  },
  {
    name: 'compares-sums',
    bug: 'timestamps are compared by their sums, like Lamport clocks, so concurrent events seem ordered',
    breaks: ['timestamps characterise causality'],
    node: ComparesSums,
  },
  {
    name: 'compares-first-difference',
    bug: 'timestamps are compared lexicographically',
    breaks: ['timestamps characterise causality'],
    node: ComparesFirstDifference,
  },
]
