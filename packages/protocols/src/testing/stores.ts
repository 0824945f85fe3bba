import { machine, natural, union } from '@quorate/protocol-api'
import { membersOf, roleOf } from '@quorate/protocol-api/contract/roles'
import { defineProtocol } from '../define-protocol/define-protocol.ts'

const Message = union({ ping: {} })

/** The controller pings the stores ten times a second. */
class Pinger extends machine({
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['tick'],
  parameters: {},
  state: { pings: natural },
}) {
  start() {
    if (roleOf(this.host) !== 'store') this.host.setTimer('tick', 100_000)
  }
  timeout() {
    for (const store of membersOf(this.host, 'store')) this.host.send(store, { kind: 'ping' })
    this.start()
  }
  receive() {
    this.pings += 1
  }
  propose() {}
  apply() {}
}

/** A protocol with roles, for tests of how nodes are named. Its own `roleOf` knows nothing of the declared roles. */
export const stores = defineProtocol({
  name: 'stores',
  family: 'crash',
  shape: 'none',
  node: Pinger,
  roles: { clusterController: {}, store: { count: [3, 5], maxFaulty: 1 } },
  roleOf: () => 'node',
})
