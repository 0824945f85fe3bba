// Four ordinary programming mistakes, planted in a correct Raft. A simulation shows each within
// seconds, but a search misses them if its clients are too simple or it checks too few properties.
//
// quorate check ./bench/bugs/everyday-mistakes.ts+second-write-dropped

import { defineProtocol, type RequestId } from 'quorate'
import { SnapshotLog } from './correct/snapshot-log.ts'

type Command = Parameters<SnapshotLog['propose']>[0]

/** The first byte of a read says whether the client allows a lease. This Raft has none, and ignores it. */
class Raft extends SnapshotLog {
  override answerRead(request: RequestId, body: Uint8Array) {
    super.answerRead(request, body.slice(1))
  }
}

class SecondWriteDropped extends Raft {
  override propose(command: Command, request: RequestId) {
    const session = this.sessions.get(request.client)
    if (session && command.kind === 'write') this.answerWrite(request, session.result)
    else super.propose(command, request)
  }
}

class ResultOfAnotherClient extends Raft {
  override answerWrite(request: RequestId, result: Uint8Array) {
    super.answerWrite(request, this.sessions.get(0)?.result ?? result)
  }
}

class GapInTheLog extends Raft {
  override execute(...[index, entry]: Parameters<Raft['execute']>) {
    if (entry.request || index === 1) super.execute(index, entry)
  }
}

class LeaseReadAtAnyNode extends Raft {
  override propose(command: Command, request: RequestId) {
    if (command.kind === 'read' && command.body[0] === 1) this.answerRead(request, command.body)
    else super.propose(command, request)
  }
}

export default defineProtocol({
  name: 'everyday-mistakes',
  family: 'crash',
  shape: 'log',
  node: Raft,
  requests: {
    write: (body) => ({ kind: 'write', body }),
    read: (body, isLease) => ({ kind: 'read', body: Uint8Array.of(isLease ? 1 : 0, ...body) }),
  },
  mutants: [
    {
      name: 'second-write-dropped',
      node: SecondWriteDropped,
      bug: 'Each later write of a client is taken for a retry: it is acknowledged and never executed.',
      breaks: ['linearizability', 'progress'],
    },
    {
      name: 'result-of-another-client',
      node: ResultOfAnotherClient,
      bug: 'A write is answered with the result of the last write of client 0.',
      breaks: ['linearizability'],
    },
    {
      name: 'gap-in-the-log',
      node: GapInTheLog,
      bug: 'The no-ops of later leaders are left out of the committed log.',
      breaks: ['prefix order'],
    },
    {
      name: 'lease-read-at-any-node',
      node: LeaseReadAtAnyNode,
      bug: 'Any node answers a lease read from its own state.',
      breaks: ['linearizability'],
    },
  ],
})
