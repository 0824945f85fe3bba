import module from 'node:module'

// The main module of a node's process. It reuses the code that Node.js compiled at an earlier start, so
// that a
// node restarts after a crash in a third of the time.
// Node.js 20 has no compile cache.
module.enableCompileCache?.()
await import('../node-main.ts')
