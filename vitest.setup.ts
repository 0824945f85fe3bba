import fc from 'fast-check'

/**
 * Random tests try the same cases in every run, so that what fails for one fails for all.
 * `QUORATE_TEST_SEED=2 npx vitest run` tries others; the tests must pass with any.
 */
fc.configureGlobal({ seed: Number(process.env.QUORATE_TEST_SEED ?? 1) })

// A test that restarts a node needs its port again, so another test must not take it in between.
// Each worker, with the processes that it starts, therefore gets its own part of the range of `freePorts`.
const portsPerWorker = 5_500
const firstPort = 10_000 + (Number(process.env.VITEST_POOL_ID) % 4) * portsPerWorker
process.env.QUORATE_TEST_PORTS = `${firstPort}-${firstPort + portsPerWorker}`
