import type { Mutant, NodeId } from '@quorate/protocol-api'
import type { DetectorMessage } from '../failure-detector.ts'
import { PerfectFailureDetector } from '../perfect-failure-detector.ts'

class BoundForgotten extends PerfectFailureDetector {
  override timeoutOf(_q: NodeId): number {
    return this.parameters.heartbeatTicks
  }
}

class SuspectsUnheard extends PerfectFailureDetector {
  override start(): void {
    for (const q of this.host.peers) this.suspects.add(q)
    super.start()
  }

  override onSuspectAlive(q: NodeId): void {
    this.suspects.delete(q)
  }
}

class NeverSuspects extends PerfectFailureDetector {
  override suspectSilent(): void {}
}

class HearsOneForAll extends PerfectFailureDetector {
  override receive(from: NodeId, message: DetectorMessage): void {
    for (const q of this.host.peers) this.silentTicks.set(q, 0)
    super.receive(from, message)
  }
}

class MissesFirstCrash extends PerfectFailureDetector {
  override suspectSilent(): void {
    const known = this.suspects.size
    super.suspectSilent()
    if (known === 0 && this.suspects.size === 1) this.suspects.clear()
  }
}

export const perfectDetectorMutants: readonly Mutant<PerfectFailureDetector>[] = [
  {
    name: 'bound-forgotten',
    bug: 'the timeout equals the heartbeat interval, without Δ, so the first late heartbeat causes a false suspicion',
    breaks: ['strong accuracy'],
    node: BoundForgotten,
  },
  {
    name: 'suspected-until-heard',
    bug: 'a process suspects every other until its first heartbeat arrives',
    breaks: ['strong accuracy'],
    node: SuspectsUnheard,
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
    name: 'single-silence-ignored',
    bug: 'a single silent process is assumed to be slow as long as no other is suspected',
    breaks: ['strong completeness'],
    node: MissesFirstCrash,
  },
]
