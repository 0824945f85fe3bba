// A step ends when the real event loop is empty, which it never is while a referenced port waits for a message. All
// ports of a node are in one thread, so a message arrives in the next turn of the loop. The ports therefore stay real
// but unreferenced, and the loop makes that turn whenever a message may be under way.

import type { MessagePort } from 'node:worker_threads'
import type { NodeState } from './node-state.ts'
import { pollsPerTurn } from './time/timer-objects.ts'
import { define, wrapClass, wrapFunction } from './wrapping.ts'

type Port = MessagePort & { hasRef(): boolean }

const workerThreads = process.getBuiltinModule('node:worker_threads')
const realSetImmediate = setImmediate

/** Lets the ports of a `MessageChannel` or a `BroadcastChannel` stay open from one step to the next. */
export function replaceMessagePorts(node: NodeState): void {
  const { prototype } = workerThreads.MessagePort
  makeReferencesVirtual(prototype, node)

  // A scheduler may post to itself until some time has passed. The ports of Node.js's module loader cost nothing.
  const programPorts = new WeakSet<object>()
  for (const name of ['postMessage', 'start', 'close']) {
    wrapFunction<unknown, Port>(prototype, name, (real, args, port) => {
      if (programPorts.has(port)) node.link.poll(pollsPerTurn)
      turnEventLoop()
      return real(...args)
    })
  }
  wrapClass<Record<'port1' | 'port2', Port>>(
    [globalThis, workerThreads],
    'MessageChannel',
    (real, args) => {
      const channel = real(...args)
      programPorts.add(channel.port1).add(channel.port2)
      return channel
    },
  )
}

function makeReferencesVirtual(prototype: object, node: NodeState): void {
  const closed = new WeakSet<Port>()
  const watched = new WeakSet<Port>()
  define(prototype, 'hasRef', function hasRef(this: Port) {
    return node.timers.handles.has(this)
  })
  wrapFunction<void, Port>(prototype, 'unref', (real, _, port) => {
    node.timers.handles.delete(port)
    real()
  })
  // A port calls this when it gets its first listener, and then delivers the messages that have waited.
  define(prototype, 'ref', function ref(this: Port) {
    const { handles } = node.timers
    if (!closed.has(this)) handles.add(this)
    turnEventLoop()
    if (watched.has(this)) return
    watched.add(this)
    this.once('close', () => {
      closed.add(this)
      handles.delete(this)
    })
  })
}

/** The first immediate may still run in the current turn. */
function turnEventLoop(): void {
  realSetImmediate(() => realSetImmediate(() => {}))
}
