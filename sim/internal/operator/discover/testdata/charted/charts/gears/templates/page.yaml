apiVersion: v1
kind: Secret
metadata: {name: page}
stringData: {password: {{ required "page.password is needed" .Values.page }}}
