/**
 * The Node.js options of this process that its threads need too. In a checkout, `--conditions` makes
 * imports find the sources; the launcher adds it while the process runs. Node.js refuses other options
 * for a thread, such as the limit of the heap.
 */
export function threadArguments(): string[] {
  return process.execArgv.filter((argument) => argument.startsWith('--conditions='))
}
