/** The start of each of V8's reports of a failed allocation. */
export const heapDumpStart =
  /\n*(<--- Last few GCs|FATAL ERROR: .*out of memory|(#.*\n)*# Fatal (JavaScript|process) (invalid size|out of memory))/
