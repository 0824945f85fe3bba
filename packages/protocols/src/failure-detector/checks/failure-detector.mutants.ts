import type { Mutant, NodeId } from '@quorate/protocol-api'
import { type DetectorMessage, FailureDetector } from '../failure-detector.ts'

class TimeoutNeverGrows extends FailureDetector {
  override onSuspectAlive(q: NodeId): void {
    this.suspects.delete(q)
  }
}

class NeverTrustsAgain extends FailureDetector {
  override onSuspectAlive(_q: NodeId): void {}
}

class NeverSuspects extends FailureDetector {
  override suspectSilent(): void {}
}

class HearsOneForAll extends FailureDetector {
  override receive(from: NodeId, message: DetectorMessage): void {
    for (const q of this.host.peers) this.silentTicks.set(q, 0)
    super.receive(from, message)
  }
}

class ShunsSuspects extends FailureDetector {
  override sendHeartbeats(): void {
    this.ticksToHeartbeat = this.parameters.heartbeatTicks
    for (const q of this.host.peers) {
      if (!this.suspects.has(q)) this.host.send(q, { kind: 'alive' })
    }
  }
}

export const detectorMutants: readonly Mutant<FailureDetector>[] = [
  {
    name: 'timeout-never-grows',
    bug: 'a false suspicion does not increase the timeout, so a short timeout causes false suspicions forever',
    breaks: ['eventual strong accuracy'],
    node: TimeoutNeverGrows,
    parameters: { timeoutTicks: 2 },
  },
  {
    name: 'never-trusts-again',
    bug: 'a suspected process stays suspected even after its heartbeats resume',
    breaks: ['eventual strong accuracy'],
    node: NeverTrustsAgain,
  },
  {
    name: 'never-suspects',
    bug: 'no process is ever suspected: accurate, but not complete',
    breaks: ['strong completeness'],
    node: NeverSuspects,
  },
  {
    name: 'heartbeat-resets-all-timeouts',
    bug: 'a heartbeat resets the timeout of every process, not only its sender’s',
    breaks: ['strong completeness'],
    node: HearsOneForAll,
  },
  {
    name: 'no-heartbeats-to-suspects',
    bug: 'no heartbeats are sent to suspects, so two processes that suspect each other never recover',
    breaks: ['eventual strong accuracy'],
    node: ShunsSuspects,
  },
]
