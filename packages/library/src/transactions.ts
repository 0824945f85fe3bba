/** What `import ... from 'quorate/transactions'` gives in a checkout. */
export * from '@quorate/histories/isolation'
