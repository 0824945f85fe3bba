import { microsPerMillisecond, type Protocol } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import type { NodeOptions } from '../config/node-options.ts'
import { openNetworkHint } from '../config/open-network-hint.ts'
import type { ProcessHost } from '../host/process-host.ts'
import type { Membership } from '../members/membership.ts'
import { errorPhrases } from '../wire/call-error-kind.ts'
import { chainStatus, chainStatusRequest, maxRequestedHeights } from '../wire/chain-status.ts'
import { headerOnly, methods, statusResponse } from '../wire/etcd-api.ts'
import type { Methods } from '../wire/method.ts'
import { readStateMethod } from '../wire/state-messages.ts'
import { submitMethod } from '../wire/submit-messages.ts'
import { blocksAt } from './blocks-at.ts'
import { stateHashes } from './state-hashes.ts'
import { readState } from './state-reader.ts'
import { refusing, statusOnly, unary } from './status-only.ts'
import { TransactionSubmitter } from './transaction-submitter.ts'

/** The error message for requests to the store of a chain. */
export function chainRefusal(protocol: Protocol): string {
  const { title } = protocol
  if (chainStateOf(protocol))
    return `${title} is a chain, and only transactions change its state: quorate submit sends it a transaction, and ${errorPhrases.chainWithState}`
  return `${title} is a chain, and has no key-value store: quorate submit sends it a transaction, and quorate status shows its blocks${openNetworkHint(protocol)}`
}

/** The methods of a node of a chain: it takes transactions, reports its head, and refuses the store's requests. */
export function chainMethods(
  options: NodeOptions,
  host: ProcessHost,
  members: Membership,
): Methods {
  const { protocol } = options
  const intervalMs = Math.ceil((blockIntervalOf(options) ?? 0) / microsPerMillisecond)
  const submitter = new TransactionSubmitter(host, intervalMs)
  const noUsers = `${protocol.title} is a chain, and has no users: connect without a user and a password`
  const state = chainStateOf(protocol)
  return statusOnly(chainRefusal(protocol), members, host.self, (request) =>
    statusOf(host, members, request),
  )
    .set(methods.authenticate, refusing(noUsers))
    .set(
      readStateMethod,
      state
        ? unary((request) => readState(host, state, request))
        : refusing(`${protocol.title} is a chain without a state: give it the rule apply`),
    )
    .set(
      submitMethod,
      unary((request) => submitter.answer(request)),
    )
}

function statusOf(host: ProcessHost, members: Membership, request: Uint8Array): Uint8Array {
  const { head, finalised, undoneFinalBlocks } = host.outputs
  const { heights, stateHeights } = chainStatusRequest.decode(request)
  const hashes = stateHashes(host, stateHeights.slice(0, maxRequestedHeights))
  const blocks = blocksAt(host, heights.slice(0, maxRequestedHeights))
  const header = {
    clusterId: members.clusterId,
    memberId: members.idOf(host.self),
    revision: 0,
    raftTerm: 0,
  }
  return Buffer.concat([
    headerOnly.encode({ header }),
    statusResponse.encode({ nodeName: host.nodeName }),
    chainStatus.encode({
      chain: { head, finalised, counts: { undoneFinalBlocks }, blocks, ...hashes },
    }),
  ])
}
