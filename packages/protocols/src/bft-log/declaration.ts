import type { Protocol } from '@quorate/protocol-api'
import { aboveDefaults, type OfferedLoad } from '@quorate/protocol-api/contract/tuning'
import { type LogCommand, logParameters } from './log-node.ts'

const unsigned = new Uint8Array(0)

function execute(body: Uint8Array, signature: Uint8Array = unsigned): LogCommand {
  return { kind: 'execute', body, signature }
}

/** The parts of a declaration that Byzantine logs have in common: how clients use them, and their clocks. */
export function logDeclaration(
  maximumFaulty: (nodes: number) => number,
): Required<Pick<Protocol, 'requests' | 'clients' | 'clocks'>> {
  return {
    requests: {
      write: execute,
      // Reads are ordered like writes, because a single node could be Byzantine.
      read: (body, _lease, signature) => execute(body, signature),
    },
    clients: {
      asks: 'all',
      matchingReplies: (nodes) => maximumFaulty(nodes) + 1,
      signs: true,
    },
    clocks: {
      largestJumpMicros: 3_600_000_000,
      largestDriftPpm: 100_000,
    },
  }
}

/**
 * Spreads the requests in flight evenly over the blocks of the pipeline. With larger blocks the clients would
 * move in one wave, and the nodes would be idle between waves.
 * @param blocks the number of blocks that are proposed between a client's request and its next one
 */
export function logTuning({ clients, pipelined }: OfferedLoad, blocks: number) {
  return {
    maxRequestsPerBlock: Math.ceil(pipelined / blocks),
    // A client that reads has a second session.
    ...aboveDefaults(logParameters, { maxPendingRequests: 2 * clients, maxSessions: 2 * clients }),
  }
}
