blank_issues_enabled: true
contact_links:
  - name: Troubleshooting
    url: https://github.com/troupe-go/troupe/blob/main/docs/incidents/troubleshooting.md
    about: Error messages, with their causes and remedies.
