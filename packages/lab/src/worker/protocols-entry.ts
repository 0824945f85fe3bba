// A namespace import of `@quorate/protocols` itself would put all its exports, and with them Bitcoin's
// consensus rules, into the worker's first download.
export * from '@quorate/protocols'
