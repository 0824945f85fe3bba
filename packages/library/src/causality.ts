/** What `import ... from 'quorate/causality'` gives in a checkout. */
export * from '@quorate/simulator/causality'
