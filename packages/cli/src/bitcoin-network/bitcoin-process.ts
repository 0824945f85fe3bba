import module from 'node:module'
import { runUntil, untilInterrupted, withStartErrors } from '../bitcoin/start-node.ts'
import { exitCodes } from '../exit-codes.ts'

// The program of a node under `quorate up bitcoin`. Its one argument has the node's options, as JSON.

const inputEnded = new Promise((resolve) => process.stdin.on('end', resolve).resume())
const interruption = untilInterrupted()
const options = JSON.parse(process.argv[2] ?? '') as { readonly directory: string }
const log = (line: string) => process.stderr.write(`${new Date().toISOString()} ${line}\n`)
// The log is a file, and a full disk must not end the node in the middle of a payment.
process.stderr.on('error', () => {})

module.enableCompileCache?.()
const { NetworkNode } = await import('@quorate/bitcoin/network-node')
try {
  const node = await withStartErrors(options.directory, () =>
    NetworkNode.start({ ...options, log }),
  )
  process.stdout.write('ready\n')
  await runUntil(node, Promise.race([interruption, inputEnded]))
  process.exit(exitCodes.held)
} catch (error) {
  const { name, message, stack } = error as Error
  const isUsage = name === 'UsageError'
  // The supervisor reports the last line of the log.
  process.stderr.write(`${isUsage ? '' : `${stack}\n`}${message}\n`)
  process.exit(isUsage ? exitCodes.wrongUse : exitCodes.internalError)
}
