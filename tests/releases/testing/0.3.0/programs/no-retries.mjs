// A broadcast node that sends each value to its peers only once, so a partition loses it.
import { createInterface } from 'node:readline'
const seen = new Set()
let peers = []
for await (const line of createInterface(process.stdin)) {
  const { src, dest, body: { type, msg_id, message, node_ids } } = JSON.parse(line)
  const send = (to, body) => console.log(JSON.stringify({ src: dest, dest: to, body }))
  if (type === 'init') peers = node_ids.filter((id) => id !== dest)
  if (message !== undefined) seen.add(message)
  if (type === 'broadcast') for (const peer of peers) send(peer, { type: 'gossip', message })
  const messages = type === 'read' ? [...seen] : undefined
  if (type !== 'gossip') send(src, { type: type + '_ok', in_reply_to: msg_id, messages })
}
