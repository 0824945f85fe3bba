/** What `import ... from 'quorate/cluster'` gives in a checkout. */
export * from '@quorate/cluster'
