import { defineProtocol, protocolNamed } from 'quorate'

const paxos = protocolNamed('paxos')
class Copy extends paxos.node {}

export default defineProtocol({ ...paxos, name: 'paxos-copy', node: Copy })
