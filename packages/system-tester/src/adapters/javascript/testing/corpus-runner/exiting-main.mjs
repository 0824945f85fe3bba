// The second process of the kind `exiting`, both on real Node.js and under Quorate. Its first connection names a case,
// and then carries the log of that case's program.

import { once } from 'node:events'
import net from 'node:net'
import { createInterface } from 'node:readline'
import { host, listen } from '../recording.mjs'

const listener = net.createServer().listen(Number(process.argv[2]), host)
await once(listener, 'listening')
console.log(listener.address().port)
// A top-level await would change the exit code of a program that ends during the wait.
listener.once('connection', (control) => void runProgram(control))

async function runProgram(control) {
  listener.close()
  // No program may outlive its test.
  control.on('close', () => process.kill(process.pid, 'SIGKILL'))
  const lines = createInterface({ input: control.setNoDelay() })
  const [request] = await once(lines, 'line')
  const { subject, name } = JSON.parse(request)
  const { exiting } = await import(new URL(`../corpus/${subject}.mjs`, import.meta.url).href)
  const send = (message) => void control.write(`${JSON.stringify(message)}\n`)
  let port
  await exiting[name].program({
    log: (line) => send({ line: String(line) }),
    async serve(server) {
      port = await listen(server)
      return server
    },
    whenAsked: (action) => lines.once('line', () => action()),
  })
  // From here on, only the program decides how long the process lives.
  control.unref()
  send({ isReady: true, port })
}
