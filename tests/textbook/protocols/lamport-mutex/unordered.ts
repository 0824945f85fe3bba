// Lamport's algorithm assumes FIFO channels. If a peer's acknowledgement overtakes that peer's earlier request, a process
// wrongly finds its own request first in its queue.
import { defineProtocol } from 'quorate'
import { declaration } from './lamport-mutex.ts'

export default defineProtocol({
  ...declaration,
  name: 'lamport-mutex-unordered',
  channels: 'reliable',
})
