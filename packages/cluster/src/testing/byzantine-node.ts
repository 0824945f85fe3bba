import {
  type AnyNodeClass,
  type Host,
  type Protocol,
  type RequestId,
  signedRequest,
} from '@quorate/protocol-api'
import {
  calls,
  encodeAnswer,
  encodeCall,
  type KeyValue,
  putRequest,
  rangeResponse,
} from '@quorate/state-machines/etcd'
import { parseNodeOptions } from '../config/node-options.ts'
import { runNode } from '../node/run-node.ts'

/** The entry point of a test node. Its last flag is `--attack=NAME`, or `--attack=` for an honest node. */

const flags = process.argv.slice(2)
const attackName = flags.pop()?.replace('--attack=', '')
const { protocol } = parseNodeOptions(flags)
const forgedStatus = { isLeader: false, leader: undefined, term: 0, appliedIndex: 2 ** 40 }
await runNode(
  flags,
  attackName
    ? { protocol: { ...protocol, node: byzantineNode(protocol), statusOf: () => forgedStatus } }
    : {},
)

/**
 * Runs an attack on the other nodes. It also answers every request at once with a forged, properly signed
 * value, and tries to put that value on the client's behalf.
 */
function byzantineNode({ attacks, requests }: Protocol): AnyNodeClass {
  const Attacker = attacks.find(({ name }) => name === attackName)?.node as AnyNodeClass
  const result = encodeAnswer(999, rangeResponse.encode({ kvs: [{ value: 'lie' } as KeyValue] }))
  const forged = encodeCall({
    call: calls.put,
    request: putRequest.encode({ key: 'forged', value: 'lie' }),
  })
  const Base = Attacker as unknown as new (
    host: object,
    parameters: never,
  ) => {
    readonly host: Host<unknown, unknown, string>
    propose(command: unknown, request: RequestId): void
  }
  return class extends Base {
    constructor(host: Host<unknown, unknown, string>, parameters: never) {
      // It accepts its own forgeries, so it proposes them when it is the leader.
      super(Object.assign(host, { accomplices: [host.self], verify: () => true }), parameters)
    }

    override propose(command: unknown, request: RequestId): void {
      this.host.replyEagerly(request, { kind: 'done', result })
      super.propose(command, request)
      if (request.sequence === 1) return
      const name = { client: request.client + 256, sequence: 1 }
      super.propose(requests.write?.(forged, this.host.sign(signedRequest(name, forged))), name)
    }
  } as unknown as AnyNodeClass
}
