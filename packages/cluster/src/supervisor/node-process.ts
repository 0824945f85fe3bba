import module from 'node:module'

// The entry point of a supervised node. It enables the compile cache, which cuts the time to restart after
// a crash to a third. Node.js 20 has no compile cache.
module.enableCompileCache?.()
await import('../node-main.ts')
