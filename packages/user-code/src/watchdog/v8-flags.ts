/**
 * The flags that keep every loop interruptible. Since Node.js 24, V8's loop unrolling removes the only check for
 * interrupts from a loop such as `for (;;) kept.push(new Array(100))`.
 */
export const interruptibleLoops: readonly string[] =
  Number.parseInt(process.versions.v8, 10) >= 13 ? ['--no-turboshaft-loop-unrolling'] : []
