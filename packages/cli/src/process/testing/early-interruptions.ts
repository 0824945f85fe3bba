// Environments in which a command gets its Ctrl-C at the worst moment, which a test could not hit from outside.

function preloading(code: string): NodeJS.ProcessEnv {
  return { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(code)}` }
}

/** The signal arrives as soon as the command listens for it. */
export const interruptedOnceListening = preloading(`
  const isParent = () => process.getActiveResourcesInfo().includes('ProcessWrap')
  process.on('newListener', function interrupt(event) {
    if (event !== 'SIGINT' || isParent()) return
    process.off('newListener', interrupt)
    queueMicrotask(() => process.emit('SIGINT'))
  })`)

/** The signal arrives while the command prints a line that starts with this text. */
export function interruptedWhilePrinting(stream: 'stdout' | 'stderr', start: string) {
  return preloading(`
    const write = process.${stream}.write
    process.${stream}.write = function (text, ...rest) {
      if (String(text).startsWith(${JSON.stringify(start)})) process.kill(process.pid, 'SIGINT')
      return write.call(this, text, ...rest)
    }`)
}

/** The signal reaches the command and its first node, which has only just been spawned, as it does at a terminal. */
export const interruptedWhileNodeStarts = preloading(`
  import { subscribe } from 'node:diagnostics_channel'
  subscribe('child_process', ({ process: child }) => {
    child.once('spawn', () => {
      if (!child.spawnargs.some((word) => /node-(process|worker)/.test(word))) return
      process.kill(process.pid, 'SIGINT')
      child.kill('SIGINT')
    })
  })`)
