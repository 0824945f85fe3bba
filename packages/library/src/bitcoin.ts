/** What `import ... from 'quorate/bitcoin'` gives in a checkout. */
export * from '@quorate/bitcoin'
