import { decode, encode, type Mutant } from '@quorate/protocol-api'
import type { Execution } from '@quorate/state-machines/session'
import { runAgain } from '@quorate/state-machines/session.mutants'
import type { Request } from '@quorate/state-machines/signed-request'
import { CheckpointContent } from '../pbft.messages.ts'
import { Pbft } from '../pbft.ts'

class TrustsStateParts extends Pbft {
  override isPart(): boolean {
    return true
  }
}

class LeavesOutSessions extends Pbft {
  override checkpointContent(): Uint8Array {
    const content = decode(CheckpointContent, super.checkpointContent())
    return encode(CheckpointContent, { ...content, sessions: new Map() })
  }
}

class RunsRetriesAgain extends Pbft {
  override execute(request: Request): Execution {
    const { maxSessions } = this.parameters
    const { application } = this.host
    return runAgain(application, this.sessions, request, request.body, this.index, maxSessions)
  }
}

/** Planted bugs in the replicated state: its checkpoints, its transfer and its client sessions. */
export const pbftStateMutants: readonly Mutant<Pbft>[] = [
  {
    name: 'state-parts-unverified',
    bug: 'state transfer accepts parts without checking their digests (thesis, §5.3.2)',
    breaks: ['snapshots agree'],
    node: TrustsStateParts,
    parameters: { checkpointInterval: 2, logWindow: 4 },
    scenario: { nodes: 4, byzantine: ['3=sends-wrong-state'] },
  },
  {
    name: 'checkpoint-without-sessions',
    bug: 'a checkpoint omits the client sessions, so that requests are executed again (§4.3)',
    breaks: ['exactly once', 'state-machine safety', 'progress'],
    node: LeavesOutSessions,
    parameters: { checkpointInterval: 2, logWindow: 4 },
  },
  {
    name: 'retry-applied-twice',
    bug: 'a request that was ordered twice is run twice (§4.2)',
    breaks: ['exactly once', 'linearizability'],
    node: RunsRetriesAgain,
    world: {
      name: 'a retried request, two view changes',
      nodes: 2,
      commands: [
        { write: 'a', node: 0, client: 1 },
        { write: 'a', node: 1, client: 1 },
      ],
      bounds: { timeouts: { viewChange: 2 } },
    },
  },
]
