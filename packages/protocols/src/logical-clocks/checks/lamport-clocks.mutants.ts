import type { Mutant, NodeId } from '@quorate/protocol-api'
import { LamportClocks, type LamportMessage, type StampedEvent } from '../lamport-clocks.ts'

class IgnoresSendersClock extends LamportClocks {
  override stampOfReceipt(_sent: number): number {
    return this.clock + 1
  }
}

class CopiesSendersClock extends LamportClocks {
  override stampOfReceipt(sent: number): number {
    return sent + 1
  }
}

class DoesNotTickOnReceipt extends LamportClocks {
  override stampOfReceipt(sent: number): number {
    return Math.max(this.clock, sent)
  }
}

class DoesNotTickOnSending extends LamportClocks {
  override stampOfSending(): number {
    return this.clock
  }
}

class ClockInMemory extends LamportClocks {
  override start(): void {
    this.clock = 0
    super.start()
  }
}

class SendsBeforeWriting extends LamportClocks {
  override transmit(to: NodeId, message: LamportMessage): void {
    this.host.sendEagerly(to, message)
  }
}

class TiesUnbroken extends LamportClocks {
  override precedes(a: StampedEvent, b: StampedEvent): boolean {
    return a.stamp < b.stamp
  }
}

export const lamportMutants: readonly Mutant<LamportClocks>[] = [
  {
    name: 'no-maximum-on-receipt',
    bug: "a receipt increments the receiver's clock and ignores the message's timestamp (IR2(b))",
    breaks: ['clock condition'],
    node: IgnoresSendersClock,
  },
  {
    name: 'copied-on-receipt',
    bug: "a receipt sets the clock from the message's timestamp alone, even if that moves it back (IR2(b))",
    breaks: ['clock condition'],
    node: CopiesSendersClock,
  },
  {
    name: 'no-tick-on-receipt',
    bug: 'a receipt gets the timestamp of its send instead of a later one (IR2(b))',
    breaks: ['clock condition'],
    node: DoesNotTickOnReceipt,
  },
  {
    name: 'no-tick-on-sending',
    bug: 'a send gets the timestamp of the previous event (IR1)',
    breaks: ['clock condition'],
    node: DoesNotTickOnSending,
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
    breaks: ['event durability', 'clock condition'],
    node: SendsBeforeWriting,
  },
  {
    name: 'ties-unbroken',
    bug: 'events with equal timestamps stay in arrival order, so there is no total order',
    breaks: ['total order'],
    node: TiesUnbroken,
  },
]
