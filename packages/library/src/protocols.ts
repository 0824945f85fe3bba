/** What `import ... from 'quorate/protocols'` gives in a checkout. */
export * from '@quorate/protocols'
