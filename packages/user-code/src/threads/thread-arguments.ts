/**
 * The Node.js options of this process that its threads need too: `--conditions` decides what a user's imports lead to.
 * Node.js refuses other options for a thread, such as the limit of the heap.
 */
export function threadArguments(): string[] {
  return process.execArgv.filter((argument) => argument.startsWith('--conditions='))
}
