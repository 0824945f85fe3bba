// The test's side of the kind `exiting`. This code is the same on real Node.js and under Quorate.

import { EventEmitter, once } from 'node:events'
import net from 'node:net'
import { createInterface } from 'node:readline'
import { event, host } from '../recording.mjs'

const terminate = (_, peer) => peer.terminate()

/**
 * Runs one case in a new process, and waits for the end of that process.
 * @param startProcess resolves to `{ controlPort, terminate, endGracePeriod }` for a process that runs exiting-main.mjs
 */
export async function runUntilExit({ subject, name, run = terminate }, log, startProcess) {
  const { controlPort, ...signals } = await startProcess()
  const control = net.connect(controlPort, host)
  const closed = event(control, 'close')
  const messages = new EventEmitter()
  const lines = new Set()
  createInterface({ input: control })
    .on('error', () => {})
    .on('line', (text) => {
      const { line, isReady, port } = JSON.parse(text)
      if (isReady) return void messages.emit('ready', port)
      log.server(line)
      lines.add(line)
      messages.emit(`logged ${line}`)
    })
  control.write(`${JSON.stringify({ subject, name })}\n`)
  const [port] = await once(messages, 'ready')
  const value = await run(log, {
    ...signals,
    port,
    exited: closed,
    ask: () => void control.write('\n'),
    logged: async (line) => lines.has(line) || once(messages, `logged ${line}`),
  })
  await closed
  return value
}
