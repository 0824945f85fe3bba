// Environments in which a command gets its Ctrl-C at the worst moment, which a test could not hit from outside.

function preloading(code: string): NodeJS.ProcessEnv {
  return { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(code)}` }
}

/** The signal arrives as soon as the command listens for it. */
export const interruptedOnceListening = preloading(`
  process.on('newListener', (event) => {
    if (event === 'SIGINT') queueMicrotask(() => process.emit('SIGINT'))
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
