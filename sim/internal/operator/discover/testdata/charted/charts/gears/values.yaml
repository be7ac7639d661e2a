installCRDs: false
metrics: {enabled: false}
teeth: 12
