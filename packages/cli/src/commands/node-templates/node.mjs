#!/usr/bin/env node
// A node for `quorate test`. It reads messages from standard input and writes them to standard
// output, one JSON object per line. Standard error is its log.

import { createInterface } from 'node:readline'

// This node's name, such as 'n1', and the names of all nodes. The init message sets them.
const node = { id: undefined, allIds: [] }

// This node's copy of the set in the g-set workload.
const elements = new Set()

function send(dest, body) {
  console.log(JSON.stringify({ src: node.id, dest, body }))
}

function reply(request, body) {
  send(request.src, { ...body, in_reply_to: request.body.msg_id })
}

// One function for each type of message. For periodic work, use setInterval.
const handlers = {
  init(request) {
    node.id = request.body.node_id
    node.allIds = request.body.node_ids
    reply(request, { type: 'init_ok' })
  },

  echo(request) {
    reply(request, { type: 'echo_ok', echo: request.body.echo })
  },

  // An example to replace with your own handlers: the g-set workload, a replicated set that only
  // grows. It has a flaw, which --faults partition finds.
  add(request) {
    const { element } = request.body
    elements.add(element)
    for (const id of node.allIds) if (id !== node.id) send(id, { type: 'replicate', element })
    reply(request, { type: 'add_ok' })
  },

  replicate(message) {
    elements.add(message.body.element)
  },

  read(request) {
    reply(request, { type: 'read_ok', value: [...elements] })
  },
}

for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line)
  const { type } = message.body
  if (Object.hasOwn(handlers, type)) handlers[type](message)
  else if ('in_reply_to' in message.body) console.error('ignored a reply of type', type)
  else reply(message, { type: 'error', code: 10, text: `there is no handler for ${type}` })
}
